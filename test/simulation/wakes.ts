import { createSeededRng } from '../../common/model/seededRng.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { Stage, type StoryOptions } from './stage.ts';
import type { Change, JobPlan } from './untidy/changes.ts';
import { readCluster, waitingCount } from './untidy/cluster.ts';
import type { RunResult } from './world.ts';

/** An obstacle for a task that needs all of `node-1`, and the one change that removes it. */
interface Wake {
  readonly name: string;
  readonly obstacle: readonly Change[];
  readonly sleeper?: Partial<JobPlan>;
  readonly event: Change;
}

const job = (name: string, cpus: number, more?: Partial<JobPlan>): Change => ({
  kind: 'job',
  name,
  role: 'team',
  cpus,
  instances: 1,
  ...more,
});
const cordon = (unschedulable: boolean): Change => ({
  kind: 'edit',
  of: 'node',
  name: 'node-1',
  spec: { unschedulable },
});
const quota = (spec: object): Change => ({ kind: 'create', of: 'quota', name: 'quota', spec });
const NO_QUOTA: Change = { kind: 'delete', of: 'quota', name: 'quota' };
const NO_FILLER: Change = { kind: 'delete', of: 'service', name: 'filler' };

export const WAKES: readonly Wake[] = [
  { name: 'an agent opens', obstacle: [cordon(true)], event: cordon(false) },
  { name: 'room becomes free', obstacle: [job('filler', 2)], event: NO_FILLER },
  {
    name: 'a task under the same limit ends on another agent',
    obstacle: [
      cordon(true),
      quota({ role: 'team', limits: { cpus: 4 } }),
      job('filler', 1),
      cordon(false),
    ],
    event: NO_FILLER,
  },
  {
    name: 'a Pod of its affinity starts on another agent',
    obstacle: [],
    sleeper: { near: { app: 'peer', per: 'zone' } },
    event: { kind: 'foreignPod', name: 'peer', node: 'node-2', cpus: 0.5 },
  },
  {
    name: 'a guarantee ends',
    obstacle: [quota({ role: 'other', guarantees: { cpus: 2 } })],
    event: NO_QUOTA,
  },
  {
    name: 'only a victim is left in its way',
    obstacle: [job('filler', 2, { tier: 'production' }), job('victim', 2)],
    sleeper: { tier: 'production' },
    event: NO_FILLER,
  },
];

const START_MS = 10_000;

/** Lets the recount see the obstacles between an event and the launch, when no pass may run. */
function readObstacles({ operator }: Stage): void {
  const { scheduler, preemption } = operator?.parts().controllers ?? {};
  for (const { group } of scheduler?.waiting() ?? []) preemption?.obstacles.read(group);
}

/** A framework declines an agent as too small for an hour, and revives for a smaller task. */
async function runRevival(stage: Stage): Promise<RunResult> {
  const framework = new PretendFramework(stage.clock, '*');
  Object.assign(framework, { wanted: 1, cpus: 8, filters: { refuse_seconds: 3_600 } });
  stage.apply([{ kind: 'node', name: 'node-1', cpus: 4, zone: 'a' }]);
  await stage.clock.advance(START_MS);
  const subscribed = stage.operator && framework.subscribe(stage.operator);
  await Promise.all([subscribed, stage.clock.advance(START_MS)]);
  framework.cpus = 1;
  framework.call({ type: 'REVIVE' });
  await stage.clock.advance(START_MS);
  const kind = 'a framework still waits after it revives';
  return stage.close(framework.wanted === 0 ? [] : [{ oracle: 'waiting', kind, message: kind }]);
}

/** Plays one of `WAKES`, or the revival. The seed chooses the row, and how long the task sleeps. */
export async function runWake(options: StoryOptions): Promise<RunResult> {
  const wake = WAKES[Number(options.seed) % (WAKES.length + 1)];
  const stage = new Stage(options);
  if (wake === undefined) return await runRevival(stage);
  const { name, obstacle, sleeper, event } = wake;
  const waitsAfter = async (change: Change, ms: number): Promise<boolean> => {
    stage.apply([change]);
    await stage.clock.advance(ms);
    const cluster = readCluster(stage.api);
    return cluster.jobs.some((each) => each.name === 'sleeper' && waitingCount(cluster, each) > 0);
  };
  stage.apply([
    { kind: 'node', name: 'node-1', cpus: 4, zone: 'a' },
    { kind: 'node', name: 'node-2', cpus: 1, zone: 'a' },
    ...['team', 'other'].map(
      (path): Change => ({ kind: 'create', of: 'role', name: path, spec: { path } }),
    ),
  ]);
  for (const change of obstacle) await waitsAfter(change, 5_000);
  const sleepMs = START_MS + createSeededRng(options.seed).int(60_000);
  const hasSlept = await waitsAfter(job('sleeper', 4, sleeper), sleepMs);
  stage.clock.afterEachStep(() => readObstacles(stage));
  if (hasSlept && !(await waitsAfter(event, START_MS))) return stage.close([]);
  const kind = `a task ${hasSlept ? 'still waits after' : 'starts before'} ${name}`;
  return stage.close([{ oracle: 'waiting', kind, message: kind }]);
}
