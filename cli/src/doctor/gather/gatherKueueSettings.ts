import { NAMESPACE_PRIORITIES, NAMESPACE_QUEUES } from '../../../../common/model/queues.ts';
import { namedRoleOf } from '../../../../common/schema/givenRoles.ts';
import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import { DEPLOYMENTS, PODS, STATEFUL_SETS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { describeIgnored } from '../../../../common/schema/kueue/findIgnored.ts';
import { writtenWorkOf } from '../../../../common/schema/kueue/writtenWork.ts';
import {
  LEADER_WORKER_SETS,
  QUEUED_KINDS,
  type QueuedKind,
  UNREAD_KINDS,
} from '../../../../common/schema/queuedKinds.ts';
import { recordedTermsOf } from '../../../../common/schema/recordedTerms.ts';
import type { Facts } from '../facts.ts';
import { titleOf } from '../podFact.ts';
import type { List } from './lister.ts';

const KINDS = [
  PODS,
  DEPLOYMENTS,
  STATEFUL_SETS,
  LEADER_WORKER_SETS,
  ...QUEUED_KINDS,
  ...UNREAD_KINDS,
];

interface Operator {
  readonly spec?: {
    readonly template?: {
      readonly spec?: { readonly containers?: readonly { args?: string[] }[] };
    };
  };
}

/** Returns the chart value `guests.gangsOf`; undefined if the operator runs outside the cluster. */
async function readGangsOf(list: List): Promise<readonly string[] | undefined> {
  const labelSelector = 'app.kubernetes.io/part-of=mezzo,app.kubernetes.io/component=operator';
  const [operator] = await list<Operator>(DEPLOYMENTS, { labelSelector });
  const args = operator?.spec?.template?.spec?.containers?.[0]?.args;
  return args && (args.find((_, at) => args[at - 1] === '--gangs-of')?.split(',') ?? []);
}

const OF_JOBS = { labelSelector: 'batch.kubernetes.io/job-name' };

/** Returns the uid of the Job of a Pod that has started, but not in a gang that the Job asked for. */
function scatteredJobOf(pod: Pod): string | undefined {
  const isAlone = recordedTermsOf(pod)?.gangSize === undefined;
  return pod.spec.nodeName && isAlone ? controllerOf(pod)?.uid : undefined;
}

/** Applies Kueue's table to the workloads of the namespaces that have queues. */
export async function readIgnoredSettings(
  list: List,
  namespaces: Facts['namespaces'],
): Promise<Facts['ignoredSettings']> {
  const settings = new Map(
    namespaces.flatMap((metadata) => {
      const { [NAMESPACE_QUEUES]: queues, [NAMESPACE_PRIORITIES]: priorityClasses } =
        metadata.annotations ?? {};
      const namespaceRole = namedRoleOf({ metadata });
      return queues === undefined
        ? []
        : [[metadata.name, { queues, priorityClasses, namespaceRole }]];
    }),
  );
  if (settings.size === 0) return [];
  const gangsOf = await readGangsOf(list);
  const scattered = new Set<string | undefined>(await list(PODS, OF_JOBS, scatteredJobOf));
  const ofKind = (ref: QueuedKind) =>
    list(ref, undefined, (object: Pick<Pod, 'metadata'>) => {
      const { namespace: home = '', name } = object.metadata;
      const namespace = settings.get(home);
      const beganAlone = scattered.has(object.metadata.uid);
      const work = namespace && writtenWorkOf(ref.kind, object, { gangsOf, beganAlone });
      const message = work && describeIgnored({ ...work, namespace });
      return message ? { title: titleOf(home, { kind: ref.kind, name }), message } : undefined;
    });
  return (await Promise.all(KINDS.map(ofKind))).flat();
}
