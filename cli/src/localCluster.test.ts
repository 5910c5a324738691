import { expect, test } from '@jest/globals';
import { obstacleOf } from './localCluster.ts';

test.each([
  ['linux', 'v22.19.0', undefined],
  ['darwin', 'v24.0.1', undefined],
  ['linux', 'v22.18.0', 'needs Node 22.19 or newer, and this is v22.18.0'],
  ['linux', 'v20.20.0', 'the other commands work with this version'],
  ['win32', 'v24.0.0', 'run mezzo in WSL'],
])('on %s with Node %s, allows a local cluster or explains what to do', (...row) => {
  const [platform, version, said] = row;
  const obstacle = obstacleOf({ platform, version });
  if (said === undefined) expect(obstacle).toBeUndefined();
  else expect(obstacle).toContain(said);
});
