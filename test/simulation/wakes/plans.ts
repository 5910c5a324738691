import type { Change, JobPlan } from '../model/changes.ts';
import type { Finding } from '../model/finding.ts';
import { readCluster, waitingCount } from '../model/observed/cluster.ts';
import type { Stage } from '../stage.ts';

/** A task must start within this time after its event. All safety timers take longer. */
export const START_MS = 10_000;

export const job = (name: string, cpus: number, more?: Partial<JobPlan>): Change => ({
  kind: 'job',
  name,
  role: 'team',
  cpus,
  instances: 1,
  ...more,
});

export const role = (path: string): Change => ({
  kind: 'create',
  of: 'role',
  name: path,
  spec: { path },
});

export function isWaiting({ api }: Stage, name: string): boolean {
  const cluster = readCluster(api);
  return cluster.jobs.some((each) => each.name === name && waitingCount(cluster, each) > 0);
}

export const failure = (kind: string): readonly Finding[] => [
  { oracle: 'waiting', kind, message: kind },
];
