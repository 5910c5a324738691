import { expect, test } from '@jest/globals';
import { BatchJob } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

const KARPENTER = 'karpenter.sh/do-not-disrupt';
const AUTOSCALER = 'cluster-autoscaler.kubernetes.io/safe-to-evict';

/** An annotated Job fills the cluster, and another role waits for its share. */
async function contest(key: string, value: string) {
  const world = await GuestWorld.start({
    nodes: [2],
    config: { sharing: { reclaim: 'FairShare', afterMs: 2000, minRunMs: 0 } },
  });
  const holder = await world.launch(BatchJob, 'web/holder', 2, { annotations: { [key]: value } });
  const other = world.run(BatchJob, 'batch/other', 1);
  await world.pass(30);
  return { world, holder, other };
}

test.each([
  [AUTOSCALER, 'on-completion', 0],
  [KARPENTER, '5 minutes', 1],
])('with %s: %s, a fair share takes %d Pods', async (key, value, taken) => {
  expect((await contest(key, value)).other.running).toHaveLength(taken);
});

test.each([false, true])(
  'a duration protects a Pod until it has run that long (new leader: %s)',
  async (hasNewLeader) => {
    const { world, other } = await contest(KARPENTER, '1m30s');
    if (hasNewLeader) world.replaceLeader();
    await world.pass(55);
    expect(other.running).toHaveLength(0);
    await world.until(() => other.running.length === 1, 15);
  },
);

test('a changed duration applies to a running Pod', async () => {
  const { world, holder, other } = await contest(KARPENTER, '40s');
  const annotate = (value: string): void => {
    for (const pod of holder.running)
      world.patchPod(pod, { metadata: { annotations: { [KARPENTER]: value } } });
  };
  annotate('1h');
  await world.pass(30);
  expect(other.running).toHaveLength(0);
  annotate('10s');
  await world.until(() => other.running.length === 1, 10);
});
