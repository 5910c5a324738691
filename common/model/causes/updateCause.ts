/**
 * Why an update is in its state. `common/explain/updates.ts` words these causes, and
 * `status.update.causes` stores their codes, so a released code keeps its name.
 *
 * `progress` says how many instances are replaced. `toContinue` and `toRollBack` are commands.
 */
export type UpdateCause = Readonly<
  | { code: 'StepDone'; step: number; steps: number; progress: string }
  | { code: 'NodesLost'; revision: number | undefined; nodes: readonly string[] }
  | { code: 'AwaitsApproval'; toContinue: string }
  | { code: 'AwaitsWebhook'; webhook: string; answer: string }
  | { code: 'AwaitsPulse'; since: string | undefined; everySeconds: number | undefined }
  /** `message` says why the next instances are not stopped, for example that no node has room. */
  | { code: 'Held'; message: string }
  | { code: 'Paused'; toContinue: string }
  | { code: 'Aborted'; progress: string; toRollBack: string | undefined; toContinue: string }
  | { code: 'Failed' | 'RollbackFailed'; detail: string }
  /** Instances fail after `change` of their config, which no rollback can undo. */
  | { code: 'FailedWithConfig' | 'RollbackFailedWithConfig'; change: string; detail: string }
  | { code: 'RollbackRequested'; revision: number | undefined }
  /** `message` says how the instances may differ from those that ran this revision before. */
  | { code: 'RollbackDiffers'; message: string }
  | { code: 'RollbackIgnoresPause' }
  | { code: 'FailuresTolerated'; instances: string | undefined }
  | { code: 'TemplateChangedBack' | 'ConfigChangedBack' }
  | { code: 'SupersededWithoutInstances' | 'SupersededByFaultyTemplate' }
  | { code: 'NeverBegan'; fault: string }
>;

/** An entry of `status.update.causes`. A later release may have stored another code. */
export interface StoredUpdateCause {
  readonly code: string;
  readonly detail?: string | undefined;
}

export const MAX_UPDATE_CAUSES = 8;
export const MAX_UPDATE_MESSAGE_LENGTH = 1024;
