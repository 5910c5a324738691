import { expect, test } from '@jest/globals';
import {
  BESTEFFORT_UID,
  hostOf,
  podPath,
  somePods,
  v2Files,
} from '../../../test/support/agent/cgroupTrees.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { LeftLimits } from './leftLimits.ts';

test('lends nothing while Pods still have CPU limits from an actuator that was removed', async () => {
  const clock = new FakeClock();
  const files = hostOf(v2Files(somePods(), 'systemd'));
  const status = new LeftLimits(files, clock, { proc: '/proc', sys: '/sys' }, '/');
  const borrower = somePods().find(({ uid }) => uid === BESTEFFORT_UID) ?? somePods()[0];
  if (borrower === undefined) throw new Error('no fixture');
  const limit = `/sys/fs/cgroup${podPath(borrower, 'systemd')}/cpu.max`;
  const refusalWith = async (text: string): Promise<string | undefined> => {
    files.write({ [limit]: text });
    await clock.advance(60_000);
    return status.refusal();
  };
  expect(status.refusal()).toBeUndefined();
  expect(await refusalWith('8000 99991\n')).toBe('limitsLeft');
  expect(await refusalWith('max 100000\n')).toBeUndefined();
  // A limit set by another program does not prevent lending.
  expect(await refusalWith('8000 100000\n')).toBeUndefined();
});
