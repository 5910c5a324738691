import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { killCauseOf } from './killCause.ts';

const podWith = (reason: string | undefined, cause?: string) =>
  ({
    metadata: { annotations: { [ANNOTATION.killReason]: reason, [ANNOTATION.killCause]: cause } },
  }) as unknown as Pod;

test.each([
  ['the job was scaled down, or no longer needs this extra instance', 'ScaledDown'],
  ['moved to n2 to free capacity for AdhocJob/a/b (record b-0.1)', 'Moved'],
  ['its Pod was deleted by somebody else', 'DeletedByOthers'],
  ['its agent was unreachable', 'AgentUnreachable'],
  ['launch failed: ImagePullBackOff: no such image', 'LaunchFailed'],
  ['its node was lost', undefined],
])('a Pod that 0.7.0 stopped with "%s" has the cause %s', (reason, cause) => {
  expect(killCauseOf(podWith(reason))).toBe(cause);
});

test('a stored cause counts, whatever the reason says', () => {
  expect(killCauseOf(podWith('its agent was unreachable', 'ScaledDown'))).toBe('ScaledDown');
  expect(killCauseOf(podWith('its agent was unreachable', 'OfALaterRelease'))).toBeUndefined();
});

test('a cause without a reason is left from a kill that was taken back', () => {
  expect(killCauseOf(podWith(undefined, 'ScaledDown'))).toBeUndefined();
});
