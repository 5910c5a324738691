import { createSeededRng } from '../../../common/model/seededRng.ts';
import { type Change, cordon, type JobPlan, TOPOLOGY } from '../model/changes.ts';
import type { RunResult } from '../runResult.ts';
import { Stage, type StoryOptions } from '../stage.ts';
import { BYSTANDERS, type Bystander } from './bystanders.ts';
import { failure, isWaiting, job, role, START_MS } from './plans.ts';

/** An obstacle for a task that needs all of `node-1`, and the one change that removes it. */
interface Wake {
  readonly name: string;
  readonly obstacle: readonly Change[];
  readonly sleeper?: Partial<JobPlan>;
  readonly event: Change;
}

const quota = (spec: object): Change => ({ kind: 'create', of: 'quota', name: 'quota', spec });
const NO_QUOTA: Change = { kind: 'delete', of: 'quota', name: 'quota' };
const NO_FILLER: Change = { kind: 'delete', of: 'service', name: 'filler' };

export const WAKES: readonly Wake[] = [
  { name: 'an agent opens', obstacle: [cordon('node-1')], event: cordon('node-1', false) },
  { name: 'room becomes free', obstacle: [job('filler', 2)], event: NO_FILLER },
  {
    name: 'a task under the same limit ends on another agent',
    obstacle: [
      cordon('node-1'),
      quota({ role: 'team', limits: { cpus: 4 } }),
      job('filler', 1),
      cordon('node-1', false),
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
  {
    name: 'there is room for all of its gang',
    obstacle: [job('filler', 2)],
    sleeper: { cpus: 2, instances: 2, spec: { gang: { minCount: 2 } } },
    event: NO_FILLER,
  },
  {
    name: 'a guarantee leaves enough for all of its gang',
    obstacle: [quota({ role: 'other', guarantees: { cpus: 2 } })],
    sleeper: { cpus: 2, instances: 2, spec: { gang: { minCount: 2, topologyKey: TOPOLOGY.zone } } },
    event: NO_QUOTA,
  },
];

/** Lets the recount see the obstacles between an event and the launch, when no pass may run. */
function readObstacles({ operator }: Stage): void {
  const { scheduler, preemption } = operator?.parts().controllers ?? {};
  for (const { group } of scheduler?.waiting() ?? []) preemption?.obstacles.read(group);
}

/** Plays one of `WAKES`. The seed chooses how long the task sleeps. */
export async function runWake(
  { name, obstacle, sleeper, event }: Wake,
  bystander: Bystander,
  options: StoryOptions,
): Promise<RunResult> {
  const stage = new Stage(options);
  const waitsAfter = async (change: Change, ms: number): Promise<boolean> => {
    stage.apply([change]);
    await stage.clock.advance(ms);
    return isWaiting(stage, 'sleeper');
  };
  stage.apply([
    { kind: 'node', name: 'node-1', cpus: 4, zone: 'a' },
    { kind: 'node', name: 'node-2', cpus: 1, zone: 'a' },
    ...['team', 'other'].map(role),
  ]);
  for (const change of obstacle) await waitsAfter(change, 5_000);
  const sleepMs = START_MS + createSeededRng(options.seed).int(60_000);
  await waitsAfter(job('sleeper', 4, sleeper), sleepMs);
  await BYSTANDERS[bystander](stage);
  const hasSlept = isWaiting(stage, 'sleeper');
  stage.clock.afterEachStep(() => readObstacles(stage));
  if (hasSlept && !(await waitsAfter(event, START_MS))) return stage.close([]);
  return stage.close(failure(`a task ${hasSlept ? 'still waits after' : 'starts before'} ${name}`));
}
