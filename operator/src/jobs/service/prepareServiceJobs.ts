import type { JobFault } from '../../../../common/model/job.ts';
import type { KubeApiError } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { PodLogs } from '../../../../common/ports/podLogs.ts';
import type { Webhook } from '../../../../common/ports/webhook.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { ChangeCauses } from '../../runtime/changeCauses.ts';
import { explainRefusal } from '../../runtime/explainRefusal.ts';
import { BudgetReconciler } from '../budget/budgetReconciler.ts';
import { ServiceReconciler } from '../discovery/serviceReconciler.ts';
import { tasksOf } from '../shared/gatherJob.ts';
import type { JobContext, JobControllerOptions } from '../shared/jobContext.ts';
import type { SizingBook } from '../sizing/sizingBook.ts';
import { ConfigReader } from './configReader.ts';
import { hasWorked } from './currentUpdate.ts';
import { readFormerProcesses } from './readFormerProcesses.ts';
import { readTemplates } from './readTemplates.ts';
import { RevisionBook } from './revisionBook.ts';
import { seenRequests } from './rules/requests.ts';
import { StepGate } from './stepGate.ts';
import type { ServiceJobReads } from './types.ts';

export interface PreparationOptions {
  readonly log: Logger;
  readonly causes: ChangeCauses;
  readonly sizing: SizingBook;
  /** If omitted, an update assumes that all processes of the old tasks work. */
  readonly podLogs?: PodLogs | undefined;
  /** If undefined, no webhook is called. */
  readonly webhook: Webhook | undefined;
  /** URLs of the webhooks that are allowed to gate updates. */
  readonly updateWebhooks: readonly string[];
}

type Preparation = Required<
  Pick<JobControllerOptions<ServiceJobObject, ServiceJobReads>, 'prepare' | 'forget'>
>;

/**
 * The steps that only a ServiceJob needs: its Services, budget, revisions and config, and the
 * webhook of its update.
 */
export function prepareServiceJobs(
  { kube, clock, world }: JobContext,
  { log, causes, sizing, webhook, updateWebhooks, podLogs }: PreparationOptions,
  onAnswer: (key: string) => void,
): Preparation {
  const revisions = new RevisionBook(kube, log, causes);
  const services = new ServiceReconciler('ServiceJob', { kube, clock, world });
  const budgets = new BudgetReconciler({ world, kube, clock });
  const reader = new ConfigReader({ kube, clock, jobs: world.serviceJobs });
  const gate = new StepGate({ webhook, clock, allowed: updateWebhooks, onAnswer });
  return {
    prepare: async (key, stored, part) => {
      const stepAnswer = gate.answerFor(key, stored);
      const live = tasksOf(world, stored.metadata.uid ?? '', part).filter((task) => !task.terminal);
      const sources = { kube, revisions, reader };
      const { job, config, templates, samePodHashes, refusal } = await readTemplates(
        sources,
        key,
        stored,
        live,
      );
      const { spec: template } = templates.former ?? templates.target;
      const discoverable = await services.reconcile(key, job, { live, template });
      const budget = await budgets.reconcile(key, { job, live, template });
      const measured = sizing.reported('ServiceJob', job);
      return {
        templates,
        samePodHashes,
        formerProcesses: await readFormerProcesses(
          { podLogs, clock, log },
          { job, templates, live },
        ),
        isUntriedGang:
          job.spec.gang !== undefined &&
          live.length === 0 &&
          !hasWorked({ status: job.status ?? {} }, templates.former?.hash ?? ''),
        requests: seenRequests(stored),
        budget,
        ...(refusal === undefined ? {} : { refusal: unrecorded(refusal, clock.nowMs()) }),
        ...(config === undefined ? {} : { config }),
        ...(discoverable === undefined ? {} : { discoverable }),
        ...(stepAnswer === undefined ? {} : { stepAnswer }),
        ...(measured === undefined ? {} : { measured }),
      };
    },
    forget: (key) => {
      services.forget(key);
      budgets.forget(key);
      revisions.forget(key);
      gate.forget(key);
      sizing.forget('ServiceJob', key);
    },
  };
}

const RECORD_RETRY_MS = 15_000;

/**
 * Returns the error for a template whose revision could not be recorded. The update waits, because
 * approval, abort and rollback all need a revision.
 */
const unrecorded = (error: KubeApiError, nowMs: number): JobFault => ({
  reason: 'RevisionRefused',
  message: `the API server refuses the ControllerRevision that records the template: ${explainRefusal(error)}`,
  retryAtMs: nowMs + RECORD_RETRY_MS,
});
