import { Actuator } from '../../../agent-daemonset/src/actuator/actuator.ts';
import { type LiftedLimits, liftLimits } from '../../../agent-daemonset/src/actuator/liftLimits.ts';
import { OwnQuotas } from '../../../agent-daemonset/src/actuator/ownQuotas.ts';
import {
  type ActuatorConfig,
  type Borrowers,
  DEFAULT_ACTUATOR_CONFIG,
  type EvictionRequest,
} from '../../../agent-daemonset/src/actuator/types.ts';
import { FakeCgroupfs, type FakeCgroupfsOptions, type FakePod } from '../fakeCgroupfs.ts';
import { FakeClock } from '../fakeClock.ts';
import { RecordingLogger } from './recordingLogger.ts';

export const TICK_MS = 250;
const PATHS = { proc: '/proc', sys: '/sys' };
export const OWNER = '22222222-aaaa-4bbb-8ccc-000000000001';
export const R1 = '33333333-aaaa-4bbb-8ccc-000000000001';
export const R2 = '33333333-aaaa-4bbb-8ccc-000000000002';
export const FOREIGN = '33333333-aaaa-4bbb-8ccc-000000000003';

export const RUNNING = { terminating: false, cpuMillis: 100 };
export const BORROWERS: Borrowers = new Map([R1, R2].map((uid) => [uid, RUNNING]));
/**
 * An owner with a small CPU request. Its CPU weight alone would leave a fifth of the machine to
 * borrowers.
 */
const IDLE_OWNER = { uid: OWNER, qos: 'burstable', requestMillis: 100, demandMillis: 0 } as const;

/** Four CPUs, an idle owner, and two revocable Pods that spin on every CPU. */
export class ActuatedNode {
  readonly clock = new FakeClock();
  readonly log = new RecordingLogger();
  readonly evictions: EvictionRequest[] = [];
  readonly files: FakeCgroupfs;
  readonly owner: FakePod;
  agents: Actuator[];
  /** Actuators that have written a limit or requested an eviction. */
  readonly actors = new Set<Actuator>();
  hasOperator = true;
  listed = BORROWERS;
  readonly config: ActuatorConfig;
  /** The file of replaced quotas, which outlasts each actuator. */
  savedQuotas: string | undefined;

  constructor(
    options: FakeCgroupfsOptions,
    owner: Partial<FakePod> = {},
    config = DEFAULT_ACTUATOR_CONFIG,
  ) {
    this.config = config;
    this.files = new FakeCgroupfs(options);
    this.owner = this.files.add({ ...IDLE_OWNER, ...owner });
    for (const uid of [R1, R2]) {
      this.files.add({ uid, qos: 'besteffort', requestMillis: 0, demandMillis: 4000 });
    }
    this.agents = [this.start()];
  }

  start(): Actuator {
    return new Actuator({
      files: this.files,
      clock: this.clock,
      log: this.log,
      paths: PATHS,
      cgroupRoot: '/',
      config: this.config,
      ownQuotas: this.#ownQuotas(),
    });
  }

  /** Advances time, and returns the reason why lending is disabled afterwards, if any. */
  async pass(ms: number): Promise<string | undefined> {
    let reason: string | undefined;
    for (let passed = 0; passed < ms; passed += TICK_MS) {
      this.files.run(TICK_MS);
      await this.clock.advance(TICK_MS);
      for (const agent of this.agents) {
        if (this.hasOperator) agent.learn(this.listed);
        const writes = this.files.writes.length;
        const { eviction, notLending } = agent.tick();
        if (eviction !== undefined || this.files.writes.length > writes) this.actors.add(agent);
        if (eviction !== undefined) this.evictions.push(eviction);
        reason = notLending;
      }
    }
    return reason;
  }

  /** Measures a Pod's CPU usage over the given time, in millicores. */
  async useOf(uid: string, ms: number): Promise<number> {
    const before = this.files.usageUsec(uid);
    await this.pass(ms);
    return (this.files.usageUsec(uid) - before) / ms;
  }

  /** Does what an actuator does when it exits. */
  lift(): LiftedLimits | undefined {
    return liftLimits(this.files, PATHS, '/', this.#ownQuotas());
  }

  #ownQuotas(): OwnQuotas {
    return new OwnQuotas({
      read: () => this.savedQuotas,
      write: (text) => {
        this.savedQuotas = text;
      },
    });
  }

  limits(): readonly (number | undefined)[] {
    return [R1, R2].map((uid) => this.files.quotaMillis(uid));
  }
}
