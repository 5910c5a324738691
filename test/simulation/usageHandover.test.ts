import { afterEach, expect, test } from '@jest/globals';
import { createSeededRng } from '../../common/model/seededRng.ts';
import type { Journal, JournalKind } from '../../common/ports/journal.ts';
import type { Rng } from '../../common/ports/rng.ts';
import { CONFIG_MAPS, LEASES } from '../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { JournalBuffer } from '../../operator/src/journal/journalBuffer.ts';
import { createSqlJournal } from '../../operator/src/journal/store/sqlJournal.ts';
import { allowErrors } from '../support/failures/judgedLog.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { silentLog } from '../support/frameworkHarness.ts';
import { createTestOperator } from '../support/testOperator.ts';
import { plainWorld } from './exampleWorld.ts';
import { isTerminal } from './podFacts.ts';

const [SECOND, MINUTE, HOUR] = [1_000, 60_000, 3_600_000];
const CHECKPOINT = { namespace: 'mezzo-system', name: 'mezzo-past-use' };
const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };

interface Setup {
  readonly offsetMs?: number;
  readonly hasJournal?: boolean;
  readonly history?: Pick<Journal, 'read'>;
}

/** A cluster with one service, in which every task has one CPU, and a journal that can fail. */
class Cluster {
  readonly world = plainWorld([8], {
    stepsOf: ({ metadata }) =>
      metadata.name.startsWith('run') ? [{ afterMs: 97 * SECOND, exitCode: 0 }] : [],
  });
  readonly clock = this.world.clock;
  readonly journal = createSqlJournal({ kind: 'file', path: ':memory:' });
  /** `unanswered` stores the entries, but the operator does not learn of it. */
  journalIs: 'up' | 'away' | 'unanswered' = 'up';
  /** CPU seconds, counted from the API server's Pods without any of the operator's code. */
  heldSeconds = 0;
  #started = 0;

  constructor() {
    allowErrors(this.clock, 'leadership lost');
    this.world.role('shop');
    this.world.make(SERVICE_JOBS, 'shop/web', { role: 'shop', template });
    let [countedMs, live] = [this.clock.monotonicMs(), 0];
    this.clock.afterEachStep(() => {
      this.heldSeconds += (live * (this.clock.monotonicMs() - countedMs)) / SECOND;
      countedMs = this.clock.monotonicMs();
      live = this.world.pods.filter((pod) => !isTerminal(pod)).length;
    });
    clusters.push(this);
  }

  readonly #append: Journal['append'] = async (entries) => {
    if (this.journalIs !== 'away') await this.journal.append(entries);
    if (this.journalIs !== 'up') throw new Error(this.journalIs);
    return [];
  };

  /** Returns the seconds since a time that the usage report lists as missing. */
  async listedSince(fromMs: number): Promise<number> {
    const toMs = this.clock.nowMs() - 10 * SECOND;
    const { missing } = await this.journal.sumUsage({ fromMs, toMs, unwritten: [] });
    return missing.reduce((sum, hole) => sum + hole.toMs - hole.fromMs, 0) / SECOND;
  }

  /** Starts an operator, which leads or stands by. */
  async start({ offsetMs = 0, hasJournal = true, history = this.journal }: Setup = {}) {
    this.#started += 1;
    const [identity, clock] = [`operator-${this.#started}`, this.clock.forProcess({ offsetMs })];
    const buffer = new JournalBuffer({
      journal: { append: this.#append },
      clock,
      log: silentLog,
      scheduler: identity,
      onLost: () => undefined,
    });
    const operator = createTestOperator({
      kube: directClient(this.world.api, identity),
      clock,
      recounts: false,
      config: { identity },
      ...(hasJournal && { journal: buffer, history }),
    });
    await operator.start();
    const exit = () => operator.stop().then(() => buffer.stop());
    void operator.exited.then((reason) => (reason === 'stopped' ? undefined : exit()));
    return {
      clock,
      leads: async () => {
        expect(await this.clock.runUntil(() => operator.hub() !== undefined, MINUTE)).toBe(true);
      },
      stop: () => void exit(),
    };
  }

  async entries(kind: JournalKind) {
    return (await this.journal.read({ kind, limit: 10_000 })).entries;
  }

  /** Stops the last leader, and returns the CPU seconds that the journal lacks. */
  async missingAfter(leader: { stop: () => void }): Promise<number> {
    this.journalIs = 'up';
    await this.clock.advance(10 * SECOND);
    const { heldSeconds } = this;
    leader.stop();
    await this.clock.advance(5 * SECOND);
    const all = { fromMs: 0, toMs: this.clock.nowMs() + HOUR, unwritten: [] };
    const { rows } = await this.journal.sumUsage(all);
    expect(rows.filter(({ job }) => job === '')).toEqual([]);
    const hours = (await this.entries('use')).map(({ details }) => Number(details['heldCpuHours']));
    return heldSeconds - 3_600 * hours.reduce((sum, part) => sum + part, 0);
  }
}

const clusters: Cluster[] = [];
afterEach(async () => {
  await Promise.all(clusters.splice(0).map(({ journal }) => journal.close()));
});

type Process = Awaited<ReturnType<Cluster['start']>>;

async function led(forMs: number) {
  const cluster = new Cluster();
  const leader = await cluster.start();
  await leader.leads();
  await cluster.clock.advance(forMs);
  return { cluster, leader };
}

const ENDS = {
  stop: (_: Cluster, leader: Process) => leader.stop(),
  crash: (_: Cluster, leader: Process) => leader.clock.kill(),
  freeze: ({ clock }: Cluster, leader: Process) => {
    leader.clock.pause();
    clock.setTimer(100 * SECOND, () => leader.clock.resume());
  },
} as const;

/** Plays five changes of leader at random moments, and returns the missing CPU seconds. */
async function play(rng: Rng, ends: readonly (keyof typeof ENDS)[]): Promise<number> {
  const { cluster, ...first } = await led(45 * MINUTE);
  let { leader } = first;
  for (let change = 0; change < 5; change += 1) {
    await cluster.clock.advance(rng.int(4 * MINUTE));
    cluster.world.make(ADHOC_JOBS, `shop/run-${change}`, { role: 'shop', template });
    cluster.journalIs = (['up', 'away', 'unanswered'] as const)[rng.int(3)] ?? 'up';
    await cluster.clock.advance(5 * SECOND + rng.int(2 * MINUTE));
    ENDS[ends[rng.int(ends.length)] ?? 'stop'](cluster, leader);
    await cluster.clock.advance(rng.int(MINUTE));
    leader = await cluster.start();
    await leader.leads();
  }
  await cluster.clock.advance(2 * MINUTE);
  return await cluster.missingAfter(leader);
}

test.each([1, 2, 3])('stops lose no usage, whatever the journal does (seed %i)', async (seed) => {
  // The times on a Pod have whole seconds.
  expect(Math.abs(await play(createSeededRng(`stops ${seed}`), ['stop']))).toBeLessThan(5);
});

test.each([1, 2, 3])('a crash loses at most 70 s, and none count twice (seed %i)', async (seed) => {
  const missing = await play(createSeededRng(`crashes ${seed}`), ['stop', 'crash', 'freeze']);
  expect(missing).toBeGreaterThan(-5);
  // Five changes, with two tasks at most.
  expect(missing).toBeLessThan(5 * 2 * 70);
});

test('a crash while the journal is away keeps the finished hour, and the gap has the size of the loss', async () => {
  const { cluster, leader } = await led(50 * MINUTE);
  cluster.journalIs = 'away';
  await cluster.clock.advance(20.5 * MINUTE);
  leader.clock.kill();
  const next = await cluster.start();
  await next.leads();
  const missing = await cluster.missingAfter(next);
  const [gap, ...others] = await cluster.entries('gap');
  const seconds = (Number(gap?.details['untilMs']) - Number(gap?.details['sinceMs'])) / SECOND;
  expect([gap?.message, others]).toEqual([expect.stringContaining('s of usage may be'), []]);
  expect(seconds).toBeLessThanOrEqual(70);
  expect(missing).toBeCloseTo(seconds, 0);
  // Two hours of the first leader, the time between the leaders, and the second leader's part.
  expect(await cluster.entries('use')).toHaveLength(4);
});

test('a frozen leader that writes after its successor counts nothing twice', async () => {
  const { cluster, leader } = await led(30 * SECOND);
  const next = await cluster.start();
  ENDS.freeze(cluster, leader);
  await cluster.clock.advance(3 * MINUTE);
  expect(Math.abs(await cluster.missingAfter(next))).toBeLessThan(1);
});

test.each([-3 * MINUTE, 3 * MINUTE])('a standby whose clock differs by %i ms', async (offsetMs) => {
  const { cluster, leader } = await led(MINUTE);
  const next = await cluster.start({ offsetMs });
  await cluster.clock.advance(20 * SECOND);
  leader.stop();
  await next.leads();
  expect(Math.abs(await cluster.missingAfter(next))).toBeLessThan(4);
});

test('the hours without any operator are charged', async () => {
  const { cluster, leader } = await led(MINUTE);
  leader.stop();
  await cluster.clock.advance(2.5 * HOUR);
  const next = await cluster.start();
  await next.leads();
  expect(Math.abs(await cluster.missingAfter(next))).toBeLessThan(1);
});

test('the term of a leader that reads no checkpoint is left to it, and the checkpoint outlasts it', async () => {
  const { cluster, leader } = await led(10 * MINUTE);
  cluster.journalIs = 'away';
  leader.stop();
  const older = await cluster.start({ hasJournal: false });
  await cluster.clock.advance(3 * MINUTE);
  older.stop();
  const next = await cluster.start();
  await next.leads();
  expect(Math.abs((await cluster.missingAfter(next)) - 180)).toBeLessThan(5);
});

/** Plays an outage, and returns the seconds that the report lacks, and those that it lists as missing. */
async function afterOutage(minutes: number, second: (cluster: Cluster) => Promise<void>) {
  const { cluster, leader } = await led(125 * SECOND);
  const fromMs = cluster.clock.nowMs() - MINUTE;
  leader.clock.kill();
  await cluster.clock.advance(minutes * MINUTE);
  await second(cluster);
  const third = await cluster.start();
  await third.leads();
  await cluster.clock.advance(MINUTE);
  const lacks = await cluster.missingAfter(third);
  return { lacks, listed: await cluster.listedSince(fromMs) };
}

/** Starts an operator that cannot save a checkpoint, and kills it after it has led for a while. */
async function crashUnsaved(cluster: Cluster, hasJournal: boolean): Promise<void> {
  const checkpoint = () => cluster.world.api.get(CONFIG_MAPS, CHECKPOINT);
  const { binaryData } = checkpoint() as { binaryData?: object };
  const second = await cluster.start({ hasJournal });
  await second.leads();
  await cluster.clock.advance(2 * SECOND);
  second.clock.kill();
  cluster.world.api.patch(CONFIG_MAPS, CHECKPOINT, 'merge', { binaryData });
}

test.each([
  { minutes: 3, hasJournal: false, did: 'recorded nothing' },
  { minutes: 30, hasJournal: false, did: 'recorded nothing' },
  { minutes: 3, hasJournal: true, did: 'filled it in, but saved no checkpoint' },
])(
  'an outage of $minutes minutes is charged once if the next leader $did',
  async ({ minutes, hasJournal }) => {
    const { lacks, listed } = await afterOutage(minutes, (all) => crashUnsaved(all, hasJournal));
    expect(lacks).toBeGreaterThan(0);
    expect(lacks).toBeLessThan(90);
    expect(Math.abs(lacks - listed)).toBeLessThan(2);
  },
);

test('an outage is listed as missing if the next leader crashes while it waits for the journal', async () => {
  const { lacks, listed } = await afterOutage(30, async (cluster) => {
    cluster.journalIs = 'away';
    const second = await cluster.start({ history: { read: () => new Promise(() => undefined) } });
    await second.leads();
    await cluster.clock.advance(MINUTE + SECOND);
    second.clock.kill();
    cluster.journalIs = 'up';
  });
  expect(Math.abs(lacks - listed)).toBeLessThan(2);
});

test('an outage after a stop is charged, although the Lease was deleted', async () => {
  const { cluster, leader } = await led(MINUTE);
  leader.stop();
  await cluster.clock.advance(3 * MINUTE);
  cluster.world.api.delete(LEASES, { ...CHECKPOINT, name: 'mezzo-operator' });
  const next = await cluster.start();
  await next.leads();
  expect(Math.abs(await cluster.missingAfter(next))).toBeLessThan(1);
});

test('leaders of an idle cluster, which save no checkpoint, leave no gap', async () => {
  const { cluster, ...first } = await led(MINUTE);
  let { leader } = first;
  cluster.world.api.delete(SERVICE_JOBS, { namespace: 'shop', name: 'web' });
  await cluster.clock.advance(HOUR + 5 * MINUTE);
  for (let change = 0; change < 3; change += 1) {
    leader.clock.kill();
    leader = await cluster.start();
    await leader.leads();
    await cluster.clock.advance(MINUTE);
  }
  expect(await cluster.entries('gap')).toEqual([]);
});
