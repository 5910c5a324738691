import { killCauseInReason } from '../../../common/explain/storedPhrases.ts';
import { KILL_CAUSES, type KillCause } from '../../../common/model/causes/stopCause.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';

/** Returns the cause that was written with the Pod's kill reason. Most stops have none. */
export function killCauseOf({ metadata: { annotations } }: Pod): KillCause | undefined {
  const reason = annotations?.[ANNOTATION.killReason];
  // After a rollback, 0.7.0 takes a kill back by removing only the reason.
  if (reason === undefined) return undefined;
  const stored = annotations?.[ANNOTATION.killCause];
  if (stored === undefined) return killCauseInReason(reason);
  return KILL_CAUSES.find((cause) => cause === stored);
}
