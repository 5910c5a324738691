import { expect, test } from '@jest/globals';
import { atOnce } from '../../operator/src/runtime/inSlices.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { startOperatorIn } from '../support/testOperator.ts';

test('the leader counts its allocation runs in a Mesos-compatible metric', async () => {
  const clock = new FakeClock();
  const api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  const operator = await startOperatorIn(api, clock);
  const runs = (): number =>
    atOnce(operator.cluster()).counts?.['allocator/mesos/allocation_runs'] ?? 0;
  await clock.advance(10_000);
  const before = runs();
  expect(before).toBeGreaterThan(0);
  // Even without changes, an allocation run happens every few seconds.
  await clock.advance(20_000);
  expect(runs()).toBeGreaterThan(before);
  await Promise.all([operator.stop(), clock.advance(1_000)]);
});
