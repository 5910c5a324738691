import { describe, expect, test } from '@jest/globals';
import { ANNOTATION } from '../../common/model/labels.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { appOptions } from '../../operator/src/manager/appOptions.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { WHOLE_CONFIG } from '../support/testOperator.ts';
import { GuestWorld } from './guests/guestWorld.ts';

const node = 'node-1';
const REPORT_SECONDS = 5;
const BORROWS = { tier: 'revocable', cpus: 0.5, stopSeconds: 1 } as const;

/** A node that has lent CPU, with a node agent that the test plays. */
class LendingNode {
  /** The Pods that began to stop, in that order. */
  readonly evicted: string[] = [];
  readonly world: GuestWorld;

  constructor(world: GuestWorld) {
    this.world = world;
    world.api.onCommit(({ ref, change }) => {
      const { name, deletionTimestamp } = change.object.metadata;
      if (ref.plural === PODS.plural && deletionTimestamp && !this.evicted.includes(name))
        this.evicted.push(name);
    });
  }

  /** Starts the borrowers. The node then lends nothing more, as a full node does. */
  static async start(borrow: (world: GuestWorld) => Promise<unknown>): Promise<LendingNode> {
    const world = await GuestWorld.start({ nodes: [4] });
    await world.lend(node, 1500);
    await borrow(world);
    await world.lend(node, 0);
    const lender = new LendingNode(world);
    await lender.report('idle');
    return lender;
  }

  /** Sends a report in which only the borrower `busy` uses CPU. Without it, all do. */
  send(state: 'full' | 'idle', busy?: Pod): void {
    const { world } = this;
    const atMs = world.clock.nowMs();
    const pods = world.live.map(({ metadata: { uid = '' } }) => ({
      uid,
      cpuMillis: busy === undefined || busy.metadata.uid === uid ? 500 : 0,
      memoryBytes: 0,
    }));
    if (state === 'full') world.books.facts.shortages.push({ node, atMs });
    const http = { clock: world.clock, advertised: WHOLE_CONFIG.frameworks.advertised };
    const { agents } = appOptions(world.leader.operator, http as never);
    const nodeUsage = { cpuMillis: 4000, memoryBytes: 0 };
    agents.onReport({ node, atMs, pods, nodeUsage, ...(state === 'full' && { isFull: true }) });
  }

  /** Sends a report, and waits until the next is due. */
  async report(state: 'full' | 'idle', busy?: Pod): Promise<void> {
    this.send(state, busy);
    await this.world.pass(REPORT_SECONDS);
  }

  get marked(): readonly Pod[] {
    return this.world.live.filter(({ metadata }) => metadata.annotations?.[ANNOTATION.intent]);
  }
}

const withTasks = () => LendingNode.start((world) => world.serve('scan', 'batch', 3, BORROWS));

class Borrower extends PretendFramework {
  protected override isRevocable = true;
  override cpus = 0.5;
  override wanted = 2;

  constructor(world: GuestWorld, capabilities: readonly string[]) {
    super(world.clock, 'batch');
    this.capabilities.splice(0, Infinity, 'MULTI_ROLE', 'REVOCABLE_RESOURCES', ...capabilities);
  }
}

test.each([
  ['TASK_GONE', ['PARTITION_AWARE']],
  ['TASK_LOST', []],
])('a framework gets one %s with the cause for a task on a full node', async (state, more) => {
  let framework: Borrower | undefined;
  const lender = await LendingNode.start(async (world) => {
    framework = new Borrower(world, more);
    await framework.subscribe(world.leader.operator);
    await world.pass(15);
  });
  const before = framework?.updates().length;
  await lender.report('full');
  await lender.world.pass(40);
  expect(framework?.updates().slice(before)).toMatchObject([
    {
      state,
      reason: 'REASON_CONTAINER_PREEMPTED',
      message: expect.stringContaining('the node has had no idle CPU for a minute'),
    },
  ]);
  expect(lender.world.live).toHaveLength(1);
});

describe('a full node, if the API server is away for a while,', () => {
  test('loses one borrower after its return, however many reports came meanwhile', async () => {
    const lender = await withTasks();
    lender.world.network.faultOf = (what) => (/ pods /.test(what) ? 'requestLost' : undefined);
    for (let count = 0; count < 4; count += 1) await lender.report('full');
    expect(lender.evicted).toEqual([]);
    lender.world.network.faultOf = () => undefined;
    await lender.report('full');
    await lender.report('full');
    expect(lender.evicted).toHaveLength(1);
    expect(lender.world.serviceStatus('scan').preempted).toHaveLength(1);
  });

  test('loses none if it has idle CPU again before the server answers', async () => {
    const lender = await withTasks();
    lender.world.network.webhook = { calls: /^evict /, delayMs: 8_000, fails: false };
    await lender.report('full');
    for (let count = 0; count < 4; count += 1) await lender.report('idle');
    expect([lender.evicted, lender.marked]).toEqual([[], []]);
    expect(lender.world.serviceStatus('scan').preempted).toBeUndefined();
  });

  test('does not lose a second one to a report that was measured with a late victim', async () => {
    const lender = await withTasks();
    // The dry run and the eviction end after 16 s, and the victim before the fifth report.
    lender.world.network.webhook = { calls: /^evict /, delayMs: 8_000, fails: false };
    for (let count = 0; count < 4; count += 1) await lender.report('full');
    lender.world.network.webhook = undefined;
    expect(lender.world.live).toHaveLength(2);
    await lender.report('full');
    expect(lender.evicted).toHaveLength(1);
    await lender.report('full');
    expect(lender.evicted).toHaveLength(2);
  });
});

describe('a full node, if the operator is killed', () => {
  async function killAfter(lender: LendingNode, isLast: (pod: Pod) => unknown, busy?: Pod) {
    const { world } = lender;
    const killed = world.killAfter(({ object }) => Boolean(isLast(object as Pod)));
    lender.send('full', busy);
    await killed;
    world.startOperator();
    await world.pass(12);
  }

  test('after an eviction, loses no second borrower to the first report that the next one gets', async () => {
    const lender = await withTasks();
    await killAfter(lender, ({ metadata }) => metadata.deletionTimestamp);
    expect(lender.world.live).toHaveLength(2);
    await lender.report('full');
    expect(lender.evicted).toHaveLength(1);
    await lender.report('full');
    expect(lender.evicted).toHaveLength(2);
  });

  const isMarked = ({ metadata }: Pod) => metadata.annotations?.[ANNOTATION.intent];

  test('during an eviction, loses the borrower that its job has recorded, and no other', async () => {
    const lender = await withTasks();
    const [first, second] = lender.world.live;
    await killAfter(lender, isMarked, first);
    await lender.report('full', second);
    await lender.report('full', second);
    expect(lender.evicted).toEqual([first?.metadata.name]);
    expect(lender.world.serviceStatus('scan').preempted).toHaveLength(1);
  });

  test('during an eviction, loses none if it has idle CPU again', async () => {
    const lender = await withTasks();
    await killAfter(lender, isMarked);
    expect(lender.marked).toHaveLength(1);
    for (let count = 0; count < 5; count += 1) await lender.report('idle');
    expect([lender.evicted, lender.marked]).toEqual([[], []]);
  });
});
