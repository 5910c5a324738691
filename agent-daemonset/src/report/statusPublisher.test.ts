import { describe, expect, test } from '@jest/globals';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { type KubeApi, KubeApiError, type PatchOptions } from '../../../common/ports/kubeApi.ts';
import { AGENTS, type AgentObject } from '../../../common/schema/mezzoKinds.ts';
import { BARE_METAL_PATHS, bareMetalNode } from '../../../test/support/agent/bareMetalNode.ts';
import { RecordingLogger } from '../../../test/support/agent/recordingLogger.ts';
import { directClient } from '../../../test/support/fakeApi/directTransport.ts';
import { MEZZO_KINDS } from '../../../test/support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../../../test/support/fakeApiServer.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { inspectHardware } from '../inventory/inspectHardware.ts';
import { Backoff } from './backoff.ts';
import {
  type AgentFigures,
  LEARNED_FIELD_MANAGER,
  StatusPublisher,
  type StatusWriteOutcome,
} from './statusPublisher.ts';

const HARDWARE = inspectHardware(bareMetalNode(), BARE_METAL_PATHS);
const OTHER_HARDWARE = { ...HARDWARE, hash: 'other', disks: [] };

interface Write {
  readonly manager: string | undefined;
  readonly force: boolean | undefined;
  readonly status: object;
}

/** Test harness: a publisher with an in-memory API server. Records every write. */
class Scene {
  readonly clock = new FakeClock();
  readonly api = new FakeApiServer({ clock: this.clock, kinds: MEZZO_KINDS });
  readonly log = new RecordingLogger();
  readonly writes: Write[] = [];
  readonly outcomes: StatusWriteOutcome[] = [];
  readonly restored: (string | undefined)[] = [];
  readonly stop = new AbortController();
  /** Errors that the next writes throw instead of reaching the server. */
  readonly faults: unknown[] = [];
  publisher = this.newPublisher();

  newPublisher(): StatusPublisher {
    const { clock, log } = this;
    return new StatusPublisher({
      kube: this.#kube(),
      clock,
      log,
      node: 'node-1',
      backoff: new Backoff(clock, createSeededRng('seed')),
      onOutcome: (outcome) => this.outcomes.push(outcome),
      learned: {
        cpuRises: { restore: (text) => this.restored.push(text), save: () => 'of CPU' },
        memoryRises: { restore: (text) => this.restored.push(text), save: () => 'of memory' },
      },
    });
  }

  makeAgent(): void {
    this.api.create(AGENTS, { metadata: { name: 'node-1' } });
  }

  get agent(): AgentObject {
    return this.api.get(AGENTS, { name: 'node-1' });
  }

  async offers(cpuMillis: number, more: Partial<AgentFigures> = {}): Promise<void> {
    const observedAtMs = this.clock.nowMs();
    const own = { hardware: HARDWARE, cpuMillis, memoryBytes: 0, observedAtMs } as const;
    await this.publisher.offer({ ...own, limitedBy: 'machine', ...more }, this.stop.signal);
  }

  #kube(): KubeApi {
    const real = directClient(this.api);
    const patch: KubeApi['patch'] = (ref, key, type, body, options: PatchOptions = {}) => {
      const { fieldManager, force } = options;
      const { status } = body as { status: object };
      this.writes.push({ manager: fieldManager, force, status });
      if (this.faults.length > 0) return Promise.reject(this.faults.shift());
      return real.patch(ref, key, type, body, options);
    };
    return new Proxy(real, {
      get: (target, name) => (name === 'patch' ? patch : Reflect.get(target, name)),
    });
  }
}

describe('StatusPublisher', () => {
  test('writes revocable capacity, heartbeat and inventory with server-side apply', async () => {
    const scene = new Scene();
    scene.makeAgent();
    await scene.offers(500);
    const observedAt = new Date(scene.clock.nowMs()).toISOString();
    expect(scene.agent.status).toMatchObject({
      revocable: { cpuMillis: 500, memoryBytes: 0, observedAt, limitedBy: 'machine' },
      agentHeartbeat: observedAt,
      hardware: HARDWARE,
    });
    expect(scene.writes.map(({ manager, force }) => ({ manager, force }))).toEqual([
      { manager: 'mezzo-agent-usage', force: true },
      { manager: 'mezzo-agent', force: true },
    ]);
    expect(scene.outcomes).toEqual(['written', 'hardwareWritten']);
  });

  test('does not resend an unchanged inventory, even after a restart', async () => {
    const scene = new Scene();
    scene.makeAgent();
    await scene.offers(500);
    await scene.clock.advance(30_000);
    await scene.offers(500);
    scene.publisher = scene.newPublisher();
    await scene.offers(0);
    expect(scene.writes.filter(({ manager }) => manager === 'mezzo-agent')).toHaveLength(1);
  });

  test('writes a changed inventory with the next status update', async () => {
    const scene = new Scene();
    scene.makeAgent();
    await scene.offers(500);
    await scene.clock.advance(60_000);
    await scene.offers(500, { hardware: OTHER_HARDWARE });
    expect(scene.agent.status?.hardware).toEqual(OTHER_HARDWARE);
    expect(scene.agent.status?.revocable?.cpuMillis).toBe(500);
  });

  test('rewrites the whole status when the Agent object is recreated', async () => {
    const scene = new Scene();
    scene.makeAgent();
    await scene.offers(500);
    scene.api.delete(AGENTS, { name: 'node-1' });
    scene.makeAgent();
    await scene.clock.advance(60_000);
    await scene.offers(500);
    expect(scene.agent.status?.hardware?.hash).toBe(HARDWARE.hash);
  });

  test('preserves status fields written by other managers', async () => {
    const scene = new Scene();
    scene.makeAgent();
    const tasks = { status: { tasks: 7 } };
    scene.api.patch(AGENTS, { name: 'node-1' }, 'merge', tasks, { subresource: 'status' });
    await scene.offers(500);
    expect(scene.agent.status).toMatchObject({ tasks: 7, revocable: { cpuMillis: 500 } });
  });

  test('writes nothing between heartbeats when nothing changed', async () => {
    const scene = new Scene();
    scene.makeAgent();
    await scene.offers(500);
    for (let second = 5; second < 30; second += 5) {
      await scene.clock.advance(5000);
      await scene.offers(500);
    }
    expect(scene.writes).toHaveLength(2);
    await scene.clock.advance(5000);
    await scene.offers(500);
    expect(scene.writes).toHaveLength(3);
  });

  test('waits, without logging a warning, until the Agent object exists', async () => {
    const scene = new Scene();
    for (let second = 0; second < 60; second += 5) {
      await scene.offers(500);
      await scene.clock.advance(5000);
    }
    expect(scene.log.messages('warn')).toEqual([]);
    expect(scene.writes.length).toBeLessThan(8);
    expect(scene.outcomes).toContain('absent');
    scene.makeAgent();
    await scene.clock.advance(60_000);
    await scene.offers(500);
    expect(scene.agent.status?.revocable?.cpuMillis).toBe(500);
  });

  test('retries a failed write only after the back-off', async () => {
    const scene = new Scene();
    scene.makeAgent();
    scene.faults.push(new KubeApiError('unavailable', 'no'), new KubeApiError('unavailable', 'no'));
    await scene.offers(500);
    await scene.offers(500);
    expect(scene.writes).toHaveLength(1);
    expect(scene.outcomes).toEqual(['failed', 'skipped']);
    await scene.clock.advance(5000);
    await scene.offers(500);
    await scene.clock.advance(5000);
    await scene.offers(500);
    expect(scene.writes).toHaveLength(2);
    await scene.clock.advance(5000);
    await scene.offers(500);
    expect(scene.agent.status?.revocable?.cpuMillis).toBe(500);
    expect(scene.log.messages('warn')).toHaveLength(2);
  });

  test('writes the latest values within a minute after a ten-minute API server outage', async () => {
    const scene = new Scene();
    scene.makeAgent();
    await scene.offers(500);
    const offerFor = async (seconds: number, cpuMillis: number): Promise<void> => {
      for (let second = 0; second < seconds; second += 5) {
        await scene.clock.advance(5000);
        await scene.offers(cpuMillis);
      }
    };
    const away = new KubeApiError('unavailable', 'connection refused');
    scene.faults.push(...Array.from({ length: 1000 }, () => away));
    await offerFor(600, 100);
    expect(scene.log.messages('warn').length).toBeLessThan(30);
    scene.faults.length = 0;
    await offerFor(65, 100);
    expect(scene.agent.status?.revocable?.cpuMillis).toBe(100);
  });

  test('honours Retry-After', async () => {
    const scene = new Scene();
    scene.makeAgent();
    scene.faults.push(new KubeApiError('tooManyRequests', 'slow down', { retryAfterMs: 20_000 }));
    await scene.offers(500);
    await scene.clock.advance(19_000);
    await scene.offers(500);
    expect(scene.writes).toHaveLength(1);
    await scene.clock.advance(1000);
    await scene.offers(500);
    expect(scene.writes).toHaveLength(3);
  });

  test('a rejected inventory does not block usage updates, and is not retried immediately', async () => {
    const scene = new Scene();
    scene.makeAgent();
    const broken = { ...HARDWARE, hash: 'x'.repeat(200) };
    await scene.offers(500, { hardware: broken });
    await scene.clock.advance(5000);
    await scene.offers(900, { hardware: broken });
    expect(scene.agent.status?.revocable?.cpuMillis).toBe(900);
    expect(scene.agent.status?.hardware).toBeUndefined();
    expect(scene.writes.filter(({ manager }) => manager === 'mezzo-agent')).toHaveLength(1);
    expect(scene.log.messages('warn')).toEqual(['hardware inventory not written']);
  });

  test('skips a write while another is in progress', async () => {
    const scene = new Scene();
    scene.makeAgent();
    await Promise.all([scene.offers(500), scene.offers(500)]);
    expect(scene.outcomes).toContain('skipped');
    expect(scene.writes).toHaveLength(2);
  });

  test('neither writes nor logs after the agent has stopped', async () => {
    const scene = new Scene();
    scene.makeAgent();
    scene.stop.abort();
    await scene.offers(500);
    expect(scene.agent.status?.revocable).toBeUndefined();
    expect(scene.log.lines).toEqual([]);
  });
});

describe("the estimator's learned state", () => {
  test('is written every ten minutes and restored after a restart', async () => {
    const scene = new Scene();
    scene.makeAgent();
    await scene.offers(100);
    expect(scene.restored).toEqual([undefined, undefined]);
    for (let minute = 0; minute < 21; minute += 1) {
      await scene.clock.advance(60_000);
      await scene.offers(100);
    }
    const saved = scene.writes.filter(({ manager }) => manager === LEARNED_FIELD_MANAGER);
    expect(saved.map(({ status }) => status)).toEqual([
      { cpuRises: 'of CPU', memoryRises: 'of memory' },
      { cpuRises: 'of CPU', memoryRises: 'of memory' },
    ]);
    scene.publisher = scene.newPublisher();
    await scene.offers(200);
    expect(scene.restored).toEqual([undefined, undefined, 'of CPU', 'of memory']);
  });
});
