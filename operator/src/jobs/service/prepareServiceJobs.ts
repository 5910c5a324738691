import type { JobFault } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { Webhook } from '../../../../common/ports/webhook.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { ChangeCauses } from '../../runtime/changeCauses.ts';
import { missingRight } from '../../runtime/missingRight.ts';
import type { World } from '../../runtime/world.ts';
import { tasksOf } from '../shared/gatherJob.ts';
import type { JobControllerOptions } from '../shared/jobController.ts';
import type { SizingBook } from '../sizing/sizingBook.ts';
import { chooseTemplate } from './chooseTemplate.ts';
import { ConfigReader } from './configReader.ts';
import { RevisionBook } from './revisionBook.ts';
import { ServiceReconciler } from './serviceReconciler.ts';
import { StepGate } from './stepGate.ts';

export interface PreparationOptions {
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly log: Logger;
  readonly world: World;
  readonly causes: ChangeCauses;
  readonly sizing: SizingBook;
  readonly webhook: Webhook;
  /** URLs of the webhooks that are allowed to gate updates. */
  readonly updateWebhooks: readonly string[];
  /** Called with the key of a job that must be reconciled. */
  readonly onChange: (key: string) => void;
}

type Preparation = Required<Pick<JobControllerOptions<ServiceJobObject>, 'prepare' | 'forget'>>;

/** The steps that only a ServiceJob needs: its Services, revisions and config, and the webhook of its update. */
export function prepareServiceJobs(options: PreparationOptions): Preparation {
  const { kube, clock, log, world, causes, sizing, webhook, updateWebhooks, onChange } = options;
  const revisions = new RevisionBook(kube, log, causes);
  const services = new ServiceReconciler(kube, clock);
  const reader = new ConfigReader({ kube, clock, jobs: world.serviceJobs });
  const gate = new StepGate({ webhook, clock, allowed: updateWebhooks, onAnswer: onChange });
  return {
    prepare: async (key, stored) => {
      const stepAnswer = gate.answerFor(key, stored);
      const config = await reader.follow(stored);
      // The template hash depends on the config that the new status will record.
      const job =
        config === undefined
          ? stored
          : { ...stored, status: { ...stored.status, config: config.followed } };
      const recorded = await revisions.of(key, job);
      const live = tasksOf(world, job.metadata.uid ?? '').filter((task) => !task.terminal);
      const ready = live.filter((task) => task.readySinceMs !== undefined);
      const templates = chooseTemplate(
        job,
        recorded,
        new Set(ready.map((task) => task.templateHash)),
      );
      const { spec: template } = templates.former ?? templates.target;
      const discoverable = await services.reconcile(key, job, { live, template });
      // A rollback does not need the revision of the newest template.
      const refusal = templates.target.hash === recorded.hash ? recorded.refusal : undefined;
      const measured = sizing.reported('ServiceJob', job);
      return {
        templates,
        ...(refusal === undefined ? {} : { refusal: unrecorded(refusal, clock.nowMs()) }),
        ...(config === undefined ? {} : { config }),
        ...(discoverable === undefined ? {} : { discoverable }),
        ...(stepAnswer === undefined ? {} : { stepAnswer }),
        ...(measured === undefined ? {} : { measured }),
      };
    },
    forget: (key) => {
      services.forget(key);
      revisions.forget(key);
      gate.forget(key);
      sizing.forget('ServiceJob', key);
    },
  };
}

const RECORD_RETRY_MS = 15_000;

/**
 * Returns the error for a template whose revision could not be recorded. Without a revision an
 * update could not be approved, aborted or rolled back to, so it waits.
 */
const unrecorded = (why: string, nowMs: number): JobFault => ({
  reason: 'RevisionRefused',
  message: `the namespace must allow a ControllerRevision for it: ${missingRight(why)}`,
  retryAtMs: nowMs + RECORD_RETRY_MS,
});
