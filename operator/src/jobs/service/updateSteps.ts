import { describeUpdate } from '../../../../common/explain/updates.ts';
import type { UpdateCause } from '../../../../common/model/causes/updateCause.ts';
import { plainHashOf, type Revision } from '../shared/revision.ts';
import {
  askedHashOf,
  findUpdateCause,
  hasWorked,
  isRollback,
  isStopped,
  ownUpdate,
} from './currentUpdate.ts';
import { awaitingApproval, type PausedUpdate, pausedUpdate, updatedText } from './heldUpdate.ts';
import type { UpdateDecision } from './rules/jobUpdate.ts';
import type { ServiceJobFacts, Stall, UpdateFacts } from './types.ts';

/** The outcome of a step whose instances have all been ready for long enough. */
export type StepEnd =
  | { readonly kind: 'GoesOn' }
  | { readonly kind: 'Waits'; readonly status: PausedUpdate; readonly stall?: Stall }
  | { readonly kind: 'Refused'; readonly message: string };

type Step = NonNullable<NonNullable<ServiceJobFacts['spec']['update']>['steps']>[number];

/**
 * The current step of the update. There are no steps in a rollback, or in an update to a template
 * that all instances have run before.
 */
export function stepOf(facts: UpdateFacts): Step | undefined {
  const own = ownUpdate(facts);
  if (isGoingBack(facts) || isRollback(facts) || own?.finishedAt !== undefined) return undefined;
  return facts.spec.update?.steps?.[own?.step ?? 0];
}

/**
 * True if the requested template has worked before, possibly with other config. A restart or a
 * change of config of the good template is a new version.
 */
function isGoingBack(facts: UpdateFacts): boolean {
  if (hasWorked(facts, askedHashOf(facts))) return true;
  const { good, revisions = [] } = facts.templates ?? {};
  const isAsked = ({ spec }: Revision): boolean =>
    plainHashOf(spec) === facts.requests?.seen?.template;
  if (good === undefined || isAsked(good)) return false;
  return revisions.some((revision) => isAsked(revision) && hasWorked(facts, revision.hash));
}

/** Maximum number of instances with the new template in this step; undefined means all. */
export function stepLimit(facts: ServiceJobFacts): number | undefined {
  const step = stepOf(facts);
  // Agents that the update gives up never get the new template, so no step can wait for them.
  return step && sizeOfStep(step, facts.perAgent?.targetAgents.size || (facts.spec.instances ?? 1));
}

/** Returns how many of a job's `instances` have the new template at the end of a step. */
export function sizeOfStep(step: Step, instances: number): number {
  const asked =
    typeof step.instances === 'number'
      ? step.instances
      : Math.ceil((Number.parseInt(step.instances, 10) * instances) / 100);
  return Math.min(asked, instances);
}

/**
 * Returns the outcome of the current step; undefined while it is in progress or if there are no
 * steps. An instance whose failure is tolerated does not delay the step.
 */
export function stepEnd(
  facts: ServiceJobFacts,
  { arrived, failed }: Pick<UpdateDecision, 'arrived' | 'failed'>,
): StepEnd | undefined {
  const step = stepOf(facts);
  if (step === undefined || arrived + failed < (stepLimit(facts) ?? 0)) return undefined;
  const { spec, templates } = facts;
  const revision = templates?.asked.revision ?? 0;
  const number = (ownUpdate(facts)?.step ?? 0) + 1;
  const done: UpdateCause = {
    code: 'StepDone',
    step: number,
    steps: spec.update?.steps?.length ?? 0,
    progress: updatedText(facts, arrived),
  };
  if (step.approval === true && !isApproved(spec.update?.approved, revision, number)) {
    return { kind: 'Waits', status: awaitingApproval(facts, done, `${revision}/${number}`) };
  }
  if (step.webhook === undefined) return { kind: 'GoesOn' };
  const { allowed, detail = 'no answer yet' } = facts.stepAnswer ?? {};
  if (allowed === true) return { kind: 'GoesOn' };
  const asked: UpdateCause = { code: 'AwaitsWebhook', webhook: step.webhook, answer: detail };
  if (allowed === false) return { kind: 'Refused', message: describeUpdate(asked) };
  return {
    kind: 'Waits',
    status: { ...pausedUpdate(done, asked), asks: step.webhook },
    stall: { maxWaitSeconds: step.maxWaitSeconds, lack: `no decision of ${step.webhook}`, detail },
  };
}

/**
 * True if the status records that the update waits at the end of a step. The step's instances have
 * then passed their watch, whichever leader saw that.
 */
export function isAtStepEnd(facts: ServiceJobFacts): boolean {
  const own = ownUpdate(facts);
  if (own?.state !== 'ROLL_FORWARD_PAUSED' || isStopped(facts)) return false;
  return findUpdateCause(own, 'StepDone') !== undefined;
}

function isApproved(approved: string | undefined, revision: number, step: number): boolean {
  const [of, upTo] = approved?.split('/') ?? [];
  return Number(of) === revision && (upTo === 'all' || Number(upTo) >= step);
}
