import { describe } from '@jest/globals';
import { describeScheduling } from '../../../test/contract/scheduling.contract.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { testLoop } from '../../../test/support/testLoop.ts';
import { createLauncher } from '../tasks/launcher.ts';

describe('the allocation cycle', () => {
  describeScheduling(({ world, kube }, clock) => {
    const epoch = () => 3;
    const launcher = createLauncher({
      kube,
      clock,
      log: silentLog,
      signal: new AbortController().signal,
      epoch,
      whyOverLimit: () => undefined,
      observe: () => undefined,
      cached: ({ metadata: { name, namespace = '' } }) => world.pods.get({ name, namespace }),
      retentionMs: 60_000,
    });
    const loop = testLoop({ world, kube }, clock, { launcher, epoch });
    loop.start();
    return loop.scheduling;
  });
});
