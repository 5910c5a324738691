import { ANNOTATION, LABEL } from '../../common/model/labels.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { NAMESPACE } from '../simulation/jobs.ts';
import type { Change, JobPlan, NodePlan } from '../simulation/model/changes.ts';
import { readCluster } from '../simulation/model/observed/cluster.ts';
import type { Policy } from '../simulation/model/observed/scene.ts';
import { Stage } from '../simulation/stage.ts';
import { configFor } from '../simulation/swarm/stageFor.ts';
import type { ConfigChanges } from './testOperator.ts';

/** Turns reclaim on at the top level, with the default times. */
export const reclaiming = (reclaim: Policy['reclaim']): ConfigChanges =>
  configFor({ reclaim, afterSeconds: 30, minRunSeconds: 300 });

/** By default six nodes with 48 CPUs in all. */
export const nodes = (count = 6, { name = 'node', ...plan }: Partial<NodePlan> = {}): Change[] =>
  Array.from({ length: count }, (_item, at) => ({
    kind: 'node',
    name: `${name}-${at + 1}`,
    cpus: 8,
    ...plan,
  }));

export const role = (path: string, spec: object = {}): Change => ({
  kind: 'create',
  of: 'role',
  name: path.replaceAll('/', '-'),
  spec: { path, ...spec },
});

export const quota = (name: string, spec: object): Change => ({
  kind: 'create',
  of: 'quota',
  name,
  spec: { role: name, ...spec },
});

/** By default a preemptible service with tasks of one CPU, in the role of the same name. */
export const job = (name: string, instances: number, plan: Partial<JobPlan> = {}): Change => ({
  kind: 'job',
  name,
  role: name,
  instances,
  cpus: 1,
  isAdhoc: plan.runSeconds !== undefined,
  ...plan,
});

export const PRODUCTION = { tier: 'production' } as const;
export const PATIENCE_SECONDS = 900;

/** A simulated cluster that counts starts and preemptions. */
export class Trial extends Stage {
  /** The job of each created Pod, in order. */
  readonly starts: string[] = [];
  /** The job of each preempted Pod, by uid. */
  readonly victims = new Map<string, string>();

  constructor(config: ConfigChanges = {}, hasGuests = false) {
    super({ seed: 'fairness', hasGuests }, { batchMs: 10, ...config });
    this.api.onCommit(({ ref, change }) => {
      if (ref.plural !== PODS.plural) return;
      const { uid = '', labels, annotations, deletionTimestamp } = (change.object as Pod).metadata;
      const name = labels?.[LABEL.job] ?? '';
      if (change.previous === undefined) this.starts.push(name);
      if (deletionTimestamp && annotations?.[ANNOTATION.preemptedBy]) this.victims.set(uid, name);
    });
  }

  /** Applies the changes and lets time pass. */
  async play(changes: readonly Change[], seconds = 10): Promise<void> {
    this.apply(changes);
    await this.clock.advance(seconds * 1000);
  }

  running(name: string): number {
    return readCluster(this.api).pods.filter(
      ({ task, state }) => task?.job === name && state === 'running',
    ).length;
  }

  /** Returns why the instances of a service wait. */
  why(name: string): string {
    const { status } = this.api.get(SERVICE_JOBS, {
      namespace: NAMESPACE,
      name,
    }) as ServiceJobObject;
    return status?.pending?.summary ?? '';
  }

  started(name: string): number {
    return this.starts.filter((other) => other === name).length;
  }

  /** Returns the running tasks of the jobs, as in `24:24`. */
  split(...names: readonly string[]): string {
    return names.map((name) => this.running(name)).join(':');
  }

  /** Returns the seconds until the condition holds, or Infinity. */
  async until(isDone: () => boolean): Promise<number> {
    for (let seconds = 0; seconds <= PATIENCE_SECONDS; seconds += 1) {
      if (isDone()) return seconds;
      await this.clock.advance(1000);
    }
    return Infinity;
  }

  /** Submits a job, and returns the seconds until `count` of its tasks run. */
  timeToRun(change: Change, count = 1): Promise<number> {
    this.apply([change]);
    return this.until(() => this.running(change.name) >= count);
  }
}
