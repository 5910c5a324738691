import { expect, test } from '@jest/globals';
import { atOnce } from '../../operator/src/runtime/inSlices.ts';
import { ExampleWorld } from './exampleWorld.ts';

test('the leader counts its allocation runs in a Mesos-compatible metric', async () => {
  const world = new ExampleWorld();
  const operator = await world.startLeader();
  const runs = (): number =>
    atOnce(operator.cluster()).counts?.['allocator/mesos/allocation_runs'] ?? 0;
  await world.clock.advance(10_000);
  const before = runs();
  expect(before).toBeGreaterThan(0);
  // Even without changes, an allocation run happens every few seconds.
  await world.clock.advance(20_000);
  expect(runs()).toBeGreaterThan(before);
});
