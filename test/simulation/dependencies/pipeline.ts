import { mainCondition } from '../../../common/model/dependencies/linkedJob.ts';
import { type Repair, repairPatch } from '../../../common/model/dependencies/repair.ts';
import { stopPatch } from '../../../common/model/dependencies/stop.ts';
import { LABEL } from '../../../common/model/labels.ts';
import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import { decideManualRun } from '../../../common/schema/cronRun.ts';
import { LEASES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  CRON_JOBS,
  type CronJobObject,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { leaseOf } from '../../../operator/src/manager/operatorConfig.ts';
import { FakeKubeClient } from '../../support/fakeApi/fakeKubeClient.ts';
import { GarbageCollector } from '../../support/fakeApi/garbageCollector.ts';
import { FakeClock, type ProcessClock } from '../../support/fakeClock.ts';
import { OperatorWorld } from '../../support/operatorWorld.ts';
import { pretendKubelet } from '../../support/pretendKubelet.ts';
import { createTestOperator } from '../../support/testOperator.ts';
import { ScriptedNetwork } from '../guests/scriptedNetwork.ts';

/** The minute at which the clock begins. */
const START = 29_453_760;
const KINDS = [ADHOC_JOBS, SERVICE_JOBS, CRON_JOBS];

export const EVERY_MINUTE = { schedule: '* * * * *' };
export const after = (...jobs: readonly string[]) => ({ after: jobs.map((job) => ({ job })) });

export const afterEnd = (job: string) => ({ after: [{ job, until: 'Ended' }] });

/** Tests write `a@2` for the run of CronJob `a` at the second minute. */
const short = (text: string): string =>
  text.replaceAll(/-(\d{8})\b/g, (_, minute) => `@${Number(minute) - START}`);
const keyOf = (name: string) => ({
  namespace: 'apps',
  name: name.replace(/@(\d+)/, (_, minute) => `-${Number(minute) + START}`),
});
const jobOf = ({ metadata }: Pod): string => short(metadata.labels?.[LABEL.job] ?? '');
const taskSpec = (image: string) => ({
  role: '*',
  template: { image, killGraceSeconds: 4, resources: { cpus: '100m', mem: '16Mi' } },
});

/** The whole operator with one node, on which each batch task runs for a second. */
export class Pipeline {
  readonly clock = new FakeClock();
  readonly all = new OperatorWorld(this.clock);
  /** `+job` for each created Pod, and `-job` for its end. */
  readonly log: string[] = [];
  readonly failing = new Set<string>();
  /** The jobs whose status the operator fails to write. */
  readonly unwritable = new Set<string>();
  /** Run times other than a second, by job or run. */
  readonly seconds = new Map<string, number>();
  /** The environment of the last Pod of each job. */
  readonly env = new Map<string, Record<string, string | undefined>>();
  stopSeconds: number | undefined;
  kills = 0;
  #network = new ScriptedNetwork();
  #operator: ProcessClock | undefined;

  constructor() {
    const { api } = this.all;
    this.all.node('node-1', { cpu: '4', memory: '8Gi', pods: '110' });
    void new GarbageCollector(api, this.clock, () => 50);
    pretendKubelet({
      api,
      stopMsOf: () => this.stopSeconds && this.stopSeconds * 1000,
      stepsOf: (pod) => {
        const job = jobOf(pod);
        const fails =
          this.failing.has(job) ||
          this.failing.has(`${job}#${pod.metadata.labels?.[LABEL.instance]}`);
        if (pod.spec.containers[0]?.image === 'service:1') return [];
        return [{ afterMs: (this.seconds.get(job) ?? 1) * 1000, exitCode: Number(fails) }];
      },
    });
    const ended = new Set<string | undefined>();
    this.all.world.pods.subscribe(({ kind, object: pod }) => {
      if (kind === 'added') this.log.push(`+${jobOf(pod)}`);
      const { env = [] } = pod.spec.containers[0] ?? {};
      this.env.set(jobOf(pod), Object.fromEntries(env.map(({ name, value }) => [name, value])));
      if (!/Succeeded|Failed/.test(pod.status?.phase ?? '') || ended.has(pod.metadata.uid)) return;
      ended.add(pod.metadata.uid);
      this.log.push(`-${jobOf(pod)}`);
    });
  }

  /** Kills each operator at its first write to a job or a Pod, and starts another. */
  killAfterEveryWrite(): void {
    this.all.api.onCommit(({ ref, by }) => {
      if (by !== 'operator' || this.#operator?.state === 'killed') return;
      if (![...KINDS, PODS].some(({ plural }) => plural === ref.plural)) return;
      this.kills += 1;
      this.#operator?.kill();
      this.#network.disconnect();
      this.clock.setTimer(10, () => this.#startOperator());
    });
  }

  #startOperator(): void {
    const { api } = this.all;
    for (const { metadata } of api.all(LEASES)) api.delete(LEASES, metadata);
    const clock = this.clock.forProcess();
    this.#operator = clock;
    this.#network = new ScriptedNetwork();
    this.#network.faultOf = (what) =>
      this.unwritable.has(/^update \w+jobs (\S+)/.exec(what)?.[1] ?? '')
        ? 'requestLost'
        : undefined;
    const kube = new FakeKubeClient(api, 'operator', this.#network.transportFor(clock));
    const config = {
      ...leaseOf(120_000),
      retryPeriodMs: 30_000,
      safetyNetMs: 60_000,
      identity: `operator-${this.kills}`,
      expectsReports: false,
    };
    void createTestOperator({ kube, clock, config }).start();
  }

  job(name: string, spec: object = {}): void {
    this.all.make(ADHOC_JOBS, name, { ...taskSpec('batch:1'), ...spec });
  }

  service(name: string, spec: object = {}): void {
    this.all.make(SERVICE_JOBS, name, { ...taskSpec('service:1'), ...spec });
  }

  cron(name: string, spec: object, run: object = {}): void {
    this.all.make(CRON_JOBS, name, {
      ...spec,
      jobTemplate: { spec: { ...taskSpec('batch:1'), ...run } },
    });
  }

  /** Creates AdhocJobs that run one after the other, and the job `tidy` that follows any end. */
  chainWithCleanUp(...names: readonly string[]): void {
    for (const [at, name] of names.entries())
      this.job(name, at === 0 ? {} : after(names[at - 1] ?? ''));
    this.job('tidy', afterEnd(names.at(-1) ?? ''));
  }

  /** Creates a → b, c → d, children first. */
  diamond(spec: object = {}, run: object = {}): void {
    const triggers = { d: after('b', 'c'), c: after('a'), b: after('a'), a: EVERY_MINUTE };
    for (const [name, trigger] of Object.entries(triggers))
      this.cron(name, { ...trigger, ...spec }, run);
  }

  #refOf(name: string): ResourceRef {
    return KINDS.find((ref) => this.all.api.peek(ref, keyOf(name)) !== undefined) ?? ADHOC_JOBS;
  }

  get(name: string): AdhocJobObject {
    return this.all.api.get(this.#refOf(name), keyOf(name)) as AdhocJobObject;
  }

  edit(name: string, spec: object): void {
    this.all.api.patch(this.#refOf(name), keyOf(name), 'merge', { spec });
  }

  delete(name: string): void {
    this.all.api.delete(this.#refOf(name), keyOf(name));
  }

  repair(name: string, repair: Repair): void {
    const patch = repairPatch(this.get(name), repair);
    if (!patch.ok) throw new Error(short(patch.refusal));
    this.all.api.patch(ADHOC_JOBS, keyOf(name), 'merge', patch.value);
  }

  stop(name: string): void {
    const patch = stopPatch(this.get(name));
    if (!patch.ok) throw new Error(short(patch.refusal));
    this.all.api.patch(ADHOC_JOBS, keyOf(name), 'merge', patch.value);
  }

  annotate(name: string, annotations: object): void {
    this.all.api.patch(ADHOC_JOBS, keyOf(name), 'merge', { metadata: { annotations } });
  }

  /** Creates a run as a client does that looks for no active one. Returns the name of the run. */
  runByHand(cron: string, random: number, day?: string): string {
    const values = day === undefined ? [] : [{ name: 'DAY', value: day }];
    const stored = this.all.api.get(CRON_JOBS, keyOf(cron)) as CronJobObject;
    const run = decideManualRun({ ...stored, status: {} }, values, { random });
    if (!run.ok) throw new Error(run.refusal);
    return this.all.api.create(ADHOC_JOBS, run.value).metadata.name;
  }

  /** The log in one line, with the runs under the names of their CronJobs. */
  get story(): string {
    return this.log.join(' ').replaceAll(/\b[-@]\w+/g, '');
  }

  /** Returns the reason and message of a job. */
  report(name: string): string {
    const { reason, message } = mainCondition(this.get(name)) ?? {};
    return short(`${reason}: ${message}`);
  }

  /** The job of each Pod that was ever created, sorted. */
  get started(): string {
    return this.log
      .filter((line) => line.startsWith('+'))
      .map((line) => line.slice(1))
      .toSorted()
      .join(' ');
  }

  /** The existing AdhocJobs, sorted. */
  get kept(): string {
    return this.all.world.adhocJobs
      .list()
      .map(({ metadata }) => short(metadata.name))
      .toSorted()
      .join(' ');
  }

  /** True if the child's first Pod was created after the parent's last Pod ended. */
  isInOrder(parent: string, child: string): boolean {
    const end = this.log.lastIndexOf(`-${parent}`);
    return end >= 0 && this.log.indexOf(`+${child}`) > end;
  }

  /** Runs until this many seconds have passed since the start. */
  async at(seconds: number): Promise<void> {
    if (this.#operator === undefined) {
      // An idle operator costs processor time, so it starts just before the first scheduled time.
      if (seconds >= 60) await this.clock.advance(59_000);
      this.#startOperator();
    }
    await this.clock.advance(START * 60_000 + seconds * 1000 - this.clock.nowMs());
  }
}
