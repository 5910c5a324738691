import { describe, expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { AgentReport } from '../../../common/schema/http/agentReport.ts';
import { RecordingLogger } from '../../../test/support/agent/recordingLogger.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import type { ReportSender, SendOutcome } from '../ports/reportSender.ts';
import type { PodUsage, UsageSample } from '../usage/usageSample.ts';
import { Backoff } from './backoff.ts';
import { buildReport } from './buildReport.ts';
import { type ReportOutcome, UsageReporter } from './usageReporter.ts';

const UID = '22222222-aaaa-4bbb-8ccc-000000000002';

const pod = (fields: Partial<PodUsage> = {}): PodUsage => ({
  uid: UID,
  qos: 'burstable',
  requestMillis: 1000,
  cpuMillis: 250,
  memoryBytes: 4096,
  cpuPressurePermille: undefined,
  ...fields,
});

const sample = (fields: Partial<UsageSample> = {}): UsageSample => ({
  atMs: 1_700_000_000_123,
  monotonicMs: 5,
  node: {
    capacityMillis: 2000,
    cpuMillis: 300,
    memoryBytes: 8192,
    cpuPressurePermille: undefined,
    memoryPressurePermille: undefined,
  },
  pods: { kind: 'read', pods: [pod()], leftOut: 0 },
  ...fields,
});

const withPods = (...pods: readonly PodUsage[]): UsageSample =>
  sample({ pods: { kind: 'read', pods, leftOut: 0 } });

describe('buildReport', () => {
  test('reports the node name, time, node usage and Pod usage, matching the schema', () => {
    const report = buildReport('node-1', sample());
    expect(AgentReport.parse(report)).toEqual({
      node: 'node-1',
      atMs: 1_700_000_000_123,
      nodeUsage: { cpuMillis: 300, memoryBytes: 8192 },
      pods: [{ uid: UID, cpuMillis: 250, memoryBytes: 4096 }],
    });
  });

  test("reports a new Pod's usage since it started", () => {
    const young = pod({ cpuMillis: undefined, startMillis: 900 });
    expect(buildReport('node-1', withPods(young))?.pods).toEqual([
      { uid: UID, cpuMillis: 900, memoryBytes: 4096 },
    ]);
  });

  test.each([
    { name: 'CPU', unknown: pod({ cpuMillis: undefined }) },
    { name: 'memory', unknown: pod({ memoryBytes: undefined }) },
  ])('omits a Pod whose $name is unknown instead of reporting zero', ({ unknown }) => {
    const other = pod({ uid: '0f1e2d3c4b5a69788796a5b4c3d2e1f0' });
    expect(buildReport('node-1', withPods(unknown, other))?.pods).toEqual([
      { uid: other.uid, cpuMillis: 250, memoryBytes: 4096 },
    ]);
  });

  test.each([
    { name: 'node CPU usage', of: sample({ node: { ...sample().node, cpuMillis: undefined } }) },
    {
      name: 'node memory usage',
      of: sample({ node: { ...sample().node, memoryBytes: undefined } }),
    },
    { name: 'the list of Pods', of: sample({ pods: { kind: 'absent', reason: 'no kubelet' } }) },
  ])('builds no report while $name is unknown', ({ of }) => {
    expect(buildReport('node-1', of)).toBeUndefined();
  });
});

describe('AgentReport', () => {
  const good = buildReport('node-1', sample());

  test.each([
    { name: 'more Pods than the limit', body: { ...good, pods: Array(1001).fill(good?.pods[0]) } },
    { name: 'an unknown key', body: { ...good, extra: 1 } },
    { name: 'a negative figure', body: { ...good, nodeUsage: { cpuMillis: -1, memoryBytes: 0 } } },
    { name: 'NaN', body: { ...good, nodeUsage: { cpuMillis: Number.NaN, memoryBytes: 0 } } },
    { name: 'infinity', body: { ...good, nodeUsage: { cpuMillis: Infinity, memoryBytes: 0 } } },
    { name: 'a fraction', body: { ...good, nodeUsage: { cpuMillis: 0.5, memoryBytes: 0 } } },
    {
      name: 'an implausibly large value',
      body: { ...good, nodeUsage: { cpuMillis: 1e12, memoryBytes: 0 } },
    },
    {
      name: 'a uid that is a path',
      body: { ...good, pods: [{ ...good?.pods[0], uid: '../../etc' }] },
    },
    { name: 'no node', body: { ...good, node: '' } },
  ])('refuses $name', ({ body }) => {
    expect(AgentReport.safeParse(body).success).toBe(false);
  });
});

class ScriptedSender implements ReportSender {
  readonly sent: AgentReport[] = [];
  readonly answers: SendOutcome[] = [];
  /** If set, the next response waits for this promise. */
  gate: Promise<void> | undefined;

  async send(report: AgentReport): Promise<SendOutcome> {
    this.sent.push(report);
    await this.gate;
    return this.answers.shift() ?? { kind: 'accepted', answer: '' };
  }
}

function scene() {
  const clock = new FakeClock();
  const sender = new ScriptedSender();
  const log = new RecordingLogger();
  const outcomes: ReportOutcome[] = [];
  const backoff = new Backoff(clock, createSeededRng('seed'));
  const onOutcome = (outcome: ReportOutcome): void => void outcomes.push(outcome);
  const reporter = new UsageReporter({ node: 'node-1', sender, backoff, log, onOutcome });
  return { clock, sender, log, outcomes, reporter };
}

describe('UsageReporter', () => {
  test('sends every sample that has usage data', async () => {
    const { sender, reporter, outcomes } = scene();
    await reporter.offer(sample());
    await reporter.offer(sample({ pods: { kind: 'absent', reason: 'no kubelet' } }));
    await reporter.offer(sample());
    expect(sender.sent).toHaveLength(2);
    expect(outcomes).toEqual(['accepted', 'accepted']);
  });

  test('backs off so that ten minutes of failures cause about a dozen attempts, and logs each attempt once', async () => {
    const { clock, sender, reporter, log } = scene();
    for (let second = 0; second < 600; second += 5) {
      sender.answers.push({ kind: 'failed', reason: 'no leader', retryAfterMs: undefined });
      await reporter.offer(sample());
      await clock.advance(5000);
    }
    expect(sender.sent.length).toBeGreaterThan(9);
    expect(sender.sent.length).toBeLessThan(24);
    expect(log.messages('warn')).toHaveLength(sender.sent.length);
    sender.answers.length = 0;
    await clock.advance(60_000);
    await reporter.offer(sample());
    await reporter.offer(sample());
    expect(sender.sent.length).toBe(log.messages('warn').length + 2);
  });

  test("honours the operator's Retry-After, up to a minute", async () => {
    const { clock, sender, reporter } = scene();
    sender.answers.push({ kind: 'failed', reason: 'busy', retryAfterMs: 3_600_000 });
    await reporter.offer(sample());
    await clock.advance(59_000);
    await reporter.offer(sample());
    expect(sender.sent).toHaveLength(1);
    await clock.advance(1000);
    await reporter.offer(sample());
    expect(sender.sent).toHaveLength(2);
  });

  test('sends one report at a time to a slow receiver, and drops the others', async () => {
    const { sender, reporter, outcomes } = scene();
    let open: () => void = () => undefined;
    sender.gate = new Promise((resolve) => {
      open = resolve;
    });
    const first = reporter.offer(sample());
    await reporter.offer(sample());
    await reporter.offer(sample());
    expect(sender.sent).toHaveLength(1);
    open();
    await first;
    expect(outcomes).toEqual(['skipped', 'skipped', 'accepted']);
  });
});

test('a report has the peak of a Pod only if the kernel counts one', () => {
  const peakOf = (of: UsageSample) => AgentReport.parse(buildReport('n', of)).pods[0]?.peakBytes;
  const peaked = withPods(pod({ peakBytes: 9000 }));
  expect([peakOf(peaked), peakOf(sample())]).toEqual([9000, undefined]);
});
