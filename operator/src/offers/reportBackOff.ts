import { frameworkNameOf } from '../../../common/model/frameworkName.ts';
import type { Recorder } from '../runtime/recorder.ts';
import { frameworksById } from '../tasks/shownFramework.ts';
import type { BackOff } from './offerBackOffs.ts';
import type { SchedulingOptions } from './schedulingOptions.ts';

interface Reporters extends Pick<SchedulingOptions, 'world' | 'log'> {
  readonly recorder: Recorder;
}

/**
 * Reports why a framework gets no offers, both in the log and as an event on the Framework object.
 */
export function reportBackOff(
  { world, recorder, log }: Reporters,
  { framework, silences, forMs }: BackOff,
): void {
  const seconds = Math.round(forMs / 1000);
  const object = frameworksById(world).get(framework);
  const named = object && { namespace: object.metadata.namespace, name: frameworkNameOf(object) };
  log.warn('framework lets its offers expire', { framework, ...named, silences, backOffMs: forMs });
  if (object === undefined) return;
  recorder.event(
    object,
    'Warning',
    'OffersHoarded',
    `the framework let its offers expire unanswered ${silences} times in a row and gets no offers for ${seconds} s, except while nobody else wants capacity. Decline offers that are not needed, or call SUPPRESS; REVIVE resumes offers immediately.`,
  );
}
