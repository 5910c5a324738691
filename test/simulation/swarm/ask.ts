import { errorMessage } from '../../../common/model/errorMessage.ts';
import { KubeApiError } from '../../../common/ports/kubeApi.ts';
import {
  FRAMEWORKS,
  type FrameworkObject,
  type ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import type { WrittenOwner } from '../../../operator/src/whatIf/imaginePods.ts';
import { GATE } from '../guests/guestFacts.ts';
import { guestTemplate } from '../guests/guestPlan.ts';
import { NAMESPACE } from '../jobs.ts';
import { buildJobSpec } from '../model/changes.ts';
import { sum } from '../model/facts/amounts.ts';
import { pronounce } from './judges/judge.ts';
import type { Run } from './run.ts';
import type { Question } from './story.ts';

/**
 * Asks the leader what users ask with `mezzo what-if` and `mezzo framework why`, in whatever state the
 * story has reached. Each question gets an answer, and no prediction starts more than was asked for.
 */
export function ask(run: Run, question: Question): void {
  const { operator, api } = run.stage;
  if (!operator?.isLeader()) return;
  const metadata = { name: 'imagined', namespace: NAMESPACE };
  const job = { metadata, spec: buildJobSpec({ ...question, ...metadata }) } as ServiceJobObject;
  const template = guestTemplate(metadata.name, {
    cpus: question.cpus,
    ...(question.role !== '*' && { role: question.role }),
    podSpec: { schedulingGates: [{ name: GATE }] },
  });
  const spec = { replicas: question.instances, template };
  const object = { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec } as WrittenOwner;
  const answer = (subject: string, fault?: string | false): void =>
    pronounce(run, 'questions', 'reason', { subject, fault });
  const judgeStarts = (starts: readonly { readonly instances: number }[]): void =>
    answer(
      JSON.stringify(starts),
      sum(starts, ({ instances }) => instances) > question.instances &&
        'a prediction starts more instances than the job has',
    );
  const fail = (error: unknown): void =>
    answer(errorMessage(error), !(error instanceof KubeApiError) && 'a question gets no answer');
  for (const prediction of [
    operator.whatIf({ kind: 'ServiceJob', job, mayReadClaims: true }),
    operator.whatIf({ object, mayReadClaims: true }),
  ])
    prediction.then(({ starts }) => judgeStarts(starts), fail);
  operator.whatIfAdmit(NAMESPACE)?.catch(fail);
  for (const framework of api.all(FRAMEWORKS) as Iterable<FrameworkObject>)
    if (framework.spec.frameworkId) operator.views.whyNoOffers(framework.spec.frameworkId);
}
