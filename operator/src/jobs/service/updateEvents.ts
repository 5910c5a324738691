import { isoTime } from '../../../../common/model/timestamps.ts';
import type { ServiceJobFacts, UpdateStatus } from './types.ts';

type UpdateEvent = NonNullable<UpdateStatus['events']>[number];

const MAX_EVENTS = 10;
const MAX_MESSAGE_LENGTH = 512;

/** Adds an event to the update for each change since the last recorded status, `former`. */
export function withEvents(
  { nowMs }: Pick<ServiceJobFacts, 'nowMs'>,
  former: UpdateStatus | undefined,
  update: UpdateStatus | undefined,
): UpdateStatus | undefined {
  if (update === undefined || update === former) return update;
  const at = isoTime(nowMs);
  const isAgain = former?.supersededAt !== undefined && update.supersededAt === undefined;
  const isOther = former?.targetHash !== update.targetHash || isAgain;
  const isCutShort =
    isOther && former !== undefined && (former.finishedAt ?? former.supersededAt) === undefined;
  const by = update.revision === undefined ? 'another template' : `revision ${update.revision}`;
  const hasChanged = isOther || former?.state !== update.state || former.step !== update.step;
  const events = [
    ...(hasChanged ? [eventOf(update, at, isOther ? undefined : former?.step)] : []),
    ...(isCutShort
      ? [eventOf({ ...former, state: 'ABORTED', message: `superseded by ${by}` }, at)]
      : []),
    ...(former?.events ?? []),
  ];
  return events.length === 0 ? update : { ...update, events: events.slice(0, MAX_EVENTS) };
}

/** `reportedStep` is the last step whose end an earlier event has reported. */
function eventOf(update: UpdateStatus, at: string, reportedStep?: number): UpdateEvent {
  const { revision, state, message, cause, step } = update;
  const ofStep = step === reportedStep ? undefined : `step ${step} is done`;
  const text = message ?? (step === undefined ? cause : ofStep);
  return {
    at,
    ...(revision === undefined ? {} : { revision }),
    state,
    ...(text === undefined ? {} : { message: text.slice(0, MAX_MESSAGE_LENGTH) }),
  };
}
