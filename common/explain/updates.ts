import {
  MAX_UPDATE_CAUSES,
  MAX_UPDATE_MESSAGE_LENGTH,
  type StoredUpdateCause,
  type UpdateCause,
} from '../model/causes/updateCause.ts';

const MAX_NAMED_NODES = 5;
const FIX_CONFIG = 'fix the config, because a rollback cannot restore it';

type Wording = {
  [Code in UpdateCause['code']]: (cause: UpdateCause & { readonly code: Code }) => string;
};

/** The clauses of `status.update.message`. */
export const UPDATE_WORDS: Wording = {
  StepDone: ({ step, steps, progress }) => `step ${step} of ${steps} is done, ${progress}`,
  NodesLost: ({ revision, nodes }) => {
    const named = nodes.slice(0, MAX_NAMED_NODES).join(', ');
    const more =
      nodes.length > MAX_NAMED_NODES ? ` and ${nodes.length - MAX_NAMED_NODES} more` : '';
    return `the update is paused, since nodes stopped responding soon after revision ${revision} started there: ${named}${more}; if the revision is the cause, roll back or change the template`;
  },
  AwaitsApproval: ({ toContinue }) => `to continue: ${toContinue}`,
  AwaitsWebhook: ({ webhook, answer }) =>
    `${webhook} decides whether the update continues: ${answer}`,
  AwaitsPulse: ({ since, everySeconds }) =>
    `no new spec.update.pulse since ${since}, and a pulse is required every ${everySeconds} s; the next pulse resumes the update`,
  Held: ({ message }) => message,
  Paused: ({ toContinue }) => `spec.update.paused is true; to continue: ${toContinue}`,
  Aborted: ({ progress, toRollBack, toContinue }) => {
    const back = toRollBack === undefined ? '' : `; to roll back: ${toRollBack}`;
    return `the update was aborted: ${progress} and keep it${back}; to continue: ${toContinue}`;
  },
  Failed: ({ detail }) => detail,
  FailedWithConfig: ({ change, detail }) => `${change}; ${FIX_CONFIG}: ${detail}`,
  RollbackFailed: ({ detail }) => `the rollback failed too: ${detail}`,
  RollbackFailedWithConfig: ({ change, detail }) =>
    `the rollback failed too: ${change}; ${FIX_CONFIG}: ${detail}`,
  // In the past tense, because the message stays in the status after the request is removed.
  RollbackRequested: ({ revision }) => `a rollback to revision ${revision} was requested`,
  RollbackDiffers: ({ message }) => message,
  RollbackIgnoresPause: () =>
    'spec.update.paused does not stop a rollback, but the next update waits while it is set',
  FailuresTolerated: ({ instances }) =>
    `spec.update.maxFailedInstances tolerates the failure of these instances: ${instances}`,
  TemplateChangedBack: () => 'the template was changed back',
  ConfigChangedBack: () => 'its config was changed back',
  SupersededWithoutInstances: () => 'superseded while the job has no instances',
  SupersededByFaultyTemplate: () => 'superseded by a template that cannot start',
  NeverBegan: ({ fault }) => `the update did not begin: ${fault}`,
};

export const describeUpdate = (cause: UpdateCause): string =>
  (UPDATE_WORDS[cause.code] as (cause: UpdateCause) => string)(cause);

/** Only a failure keeps its detail, from which its message is restored when a rollback runs again. */
const stored = (cause: UpdateCause): StoredUpdateCause =>
  cause.code === 'Failed'
    ? { code: cause.code, detail: cause.detail.slice(0, MAX_UPDATE_MESSAGE_LENGTH) }
    : { code: cause.code };

/** Returns the fields `message` and `causes` of `status.update`, which must change together. */
export const explainUpdate = (...causes: readonly UpdateCause[]) => ({
  message: causes.map(describeUpdate).join('; ').slice(0, MAX_UPDATE_MESSAGE_LENGTH),
  causes: causes.slice(0, MAX_UPDATE_CAUSES).map(stored),
});
