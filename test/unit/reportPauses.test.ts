import { expect, jest, test } from '@jest/globals';
import { Backoff } from '../../agent-daemonset/src/report/backoff.ts';
import { UsageReporter } from '../../agent-daemonset/src/report/usageReporter.ts';
import type { UsageSample } from '../../agent-daemonset/src/usage/usageSample.ts';
import { createSeededRng } from '../../common/model/seededRng.ts';
import type { AgentReport } from '../../common/schema/http/agentReport.ts';
import { AGENTS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { SizingBook } from '../../operator/src/jobs/sizing/sizingBook.ts';
import { RecordingLogger } from '../support/agent/recordingLogger.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { OperatorWorld, type TaskShape, taskPod } from '../support/operatorWorld.ts';

const [NODE, MIB, WEEK_MS] = ['node-1', 2 ** 20, 7 * 24 * 3600_000];

/** A node agent's reporter that talks to the operator's sizing, in a cluster of so many nodes. */
function scene(nodes: number) {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  all.node(NODE, { cpu: '64', memory: '256Gi' });
  jest.spyOn(all.world.nodes, 'size', 'get').mockReturnValue(nodes);
  const template = { image: 'app:1', resources: { cpus: '1', mem: '1Gi' } };
  all.make(SERVICE_JOBS, 'shop', { role: 'web', template });
  const book = new SizingBook({
    world: all.world,
    clock,
    windowMs: WEEK_MS,
    onChange: () => undefined,
  });
  const sentMs: number[] = [];
  const send = ({ pods, nodeUsage }: AgentReport) => {
    sentMs.push(clock.monotonicMs());
    book.observe(NODE, pods, nodeUsage.cpuMillis);
    const answer = JSON.stringify(book.reportAnswerFor(NODE)) ?? '';
    return Promise.resolve({ kind: 'accepted', answer } as const);
  };
  const reporter = new UsageReporter({
    node: NODE,
    sender: { send },
    backoff: new Backoff(clock, createSeededRng('seed')),
    log: new RecordingLogger(),
    onOutcome: () => undefined,
  });
  const uids: (string | undefined)[] = [];
  const start = (shape: TaskShape = {}): void => {
    const state = { running: { startedAt: new Date(clock.nowMs() - 3600_000).toISOString() } };
    const status = {
      phase: 'Running',
      containerStatuses: [{ name: 'task', ready: true, state }],
    } as const;
    uids.push(all.pod(taskPod({ instance: uids.length, status, ...shape })).metadata.uid);
  };
  /** Returns whether the sample was sent. */
  const sample = async ({ cpuMillis = 100, mib = 100, nodeMillis = 0 } = {}): Promise<boolean> => {
    await clock.advance(5000);
    const pods = uids.map((uid) => ({ uid, cpuMillis, memoryBytes: mib * MIB }));
    await reporter.offer({
      monotonicMs: clock.monotonicMs(),
      node: { cpuMillis: nodeMillis, memoryBytes: 0 },
      pods: { kind: 'read', pods },
    } as unknown as UsageSample);
    return sentMs.at(-1) === clock.monotonicMs();
  };
  const longestGapMs = async (): Promise<number> => {
    for (let left = 30; left > 0; left -= 1) await sample();
    return Math.max(...sentMs.map((atMs, at) => atMs - (sentMs[at - 1] ?? atMs)));
  };
  start();
  return {
    all,
    uids,
    start,
    sample,
    longestGapMs,
    sentMs,
    sizing: () => book.of('ServiceJob/apps/shop'),
  };
}

test.each([
  [2000, 5],
  [2001, 10],
  [4001, 15],
  [20_000, 15],
])('among %i nodes, a quiet one reports every %i s', async (nodes, seconds) => {
  expect(await scene(nodes).longestGapMs()).toBe(seconds * 1000);
});

test('a node with a borrower reports every sample', async () => {
  const { start, longestGapMs } = scene(5000);
  start({ tier: 'revocable' });
  expect(await longestGapMs()).toBe(5000);
});

test('a node that lends memory reports every sample', async () => {
  const { all, longestGapMs } = scene(5000);
  all.make(AGENTS, NODE, { overcommit: { revocableMemory: true } });
  expect(await longestGapMs()).toBe(5000);
});

test('the start and the end of a Pod are reported at once', async () => {
  const { uids, start, sample } = scene(5000);
  const sent = [await sample()];
  start();
  sent.push(await sample());
  uids.pop();
  sent.push(await sample());
  expect(sent).toEqual([true, true, true]);
});

test.each(['a', 'b', 'c', 'd'])(
  'pauses change neither peaks nor typical usage (seed %s)',
  async (seed) => {
    const [rng, small, large] = [createSeededRng(seed), scene(1), scene(5000)];
    for (let turn = 0; turn < 300; turn += 1) {
      const nodeMillis = turn > 200 && rng.int(20) === 0 ? 64_000 : 0;
      const use = { cpuMillis: rng.int(100 + 2 * turn), mib: rng.int(100 + turn), nodeMillis };
      await Promise.all([small.sample(use), large.sample(use)]);
      expect(large.sizing()).toEqual(small.sizing());
    }
    expect(large.sizing()?.usual?.['cpus']).toBeGreaterThan(100);
    expect(large.sentMs.length).toBeLessThan(0.6 * small.sentMs.length);
  },
);
