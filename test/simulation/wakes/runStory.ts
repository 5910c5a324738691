import { createSeededRng } from '../../../common/model/seededRng.ts';
import { PretendFramework } from '../../support/pretendFramework.ts';
import { type Change, TOPOLOGY } from '../model/changes.ts';
import { readCluster } from '../model/observed/cluster.ts';
import type { RunResult } from '../runResult.ts';
import { Stage, type StoryOptions } from '../stage.ts';
import { REST } from '../swarm/draw/author.ts';
import { play } from '../swarm/play.ts';
import { BYSTANDERS, type Bystander } from './bystanders.ts';
import { drawTopology } from './drawTopology.ts';
import { runWake, WAKES } from './obstacles.ts';
import { failure, job, role, START_MS } from './plans.ts';
import { runTopology } from './runTopology.ts';

/** A framework declines an agent as too small for an hour, and revives for a smaller task. */
async function runRevival(options: StoryOptions): Promise<RunResult> {
  const stage = new Stage(options);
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
  return stage.close(framework.wanted === 0 ? [] : failure(kind));
}

/** A node has been away for four of the five minutes after which its task is replaced. */
async function runLoss(options: StoryOptions): Promise<RunResult> {
  const stage = new Stage(options);
  stage.apply([{ kind: 'node', name: 'node-1', cpus: 1 }, role('team'), job('web', 1)]);
  await stage.clock.advance(START_MS);
  stage.apply([
    { kind: 'node', name: 'node-2', cpus: 1 },
    { kind: 'nodeDies', name: 'node-1', awaySeconds: 240 },
  ]);
  await stage.clock.advance(60_000 + START_MS);
  const isReplaced = readCluster(stage.api).pods.some(({ node }) => node === 'node-2');
  return stage.close(isReplaced ? [] : failure('the task of a lost node is not replaced'));
}

/** The first instance chooses the small victim. The second needs the large one, which does for both. */
function runSharedVictim(options: StoryOptions): Promise<RunResult> {
  const victims = [job('small', 2), job('large', 4, { priority: 1 })];
  const first = [{ kind: 'node', name: 'node-1', cpus: 6 } as const, role('team'), ...victims];
  const actions = [...first, REST, job('urgent', 2, { tier: 'production', instances: 2 }), REST];
  return play({ reference: 'untidy', actions }, options);
}

/** A spread job gets its room in zone `b` last. Zone `a` has free room, or victims that stop sooner. */
const runLateZone = (quickVictims: number) => (options: StoryOptions) => {
  const spread = {
    topologyKey: TOPOLOGY.zone,
    maxSkew: 1,
    whenUnsatisfiable: 'DoNotSchedule',
    labelSelector: { matchLabels: { app: 'web' } },
  } as const;
  const steps: readonly (readonly Change[])[] = [
    [
      { kind: 'node', name: 'node-1', cpus: 1, zone: 'b' },
      role('team'),
      job('slow', 1, { stopSeconds: 3 }),
    ],
    [
      { kind: 'node', name: 'node-2', cpus: 2, zone: 'a' },
      job('quick', 1, { instances: quickVictims, stopSeconds: 0 }),
    ],
    [job('web', 1, { tier: 'production', instances: 3, spreads: [spread] })],
  ];
  return runTopology(
    steps.map((changes) => ({ changes })),
    options,
  );
};

/** Every script, and every obstacle beside every bystander. The first rounds mix the bystanders. */
const SCRIPTS = [
  runLoss,
  runSharedVictim,
  runRevival,
  ...[0, 2].map(runLateZone),
  ...(Object.keys(BYSTANDERS) as Bystander[]).flatMap((_name, round, names) =>
    WAKES.map(
      (wake, at) => (options: StoryOptions) =>
        runWake(wake, names[(round + at) % names.length] as Bystander, options),
    ),
  ),
];

/** So many seeds play each script once. */
export const SEEDS_PER_ROUND = 2 * SCRIPTS.length;
const LARGE_EVERY = 20;

/** Even seeds play the scripts in turn. Odd seeds draw a story of rules about other Pods. */
export function runStory(options: StoryOptions): Promise<RunResult> {
  const seed = Number(options.seed);
  const script = seed % 2 === 0 ? SCRIPTS[(seed / 2) % SCRIPTS.length] : undefined;
  if (script !== undefined) return script(options);
  const size = seed % LARGE_EVERY === 3 ? 'large' : 'small';
  return runTopology(drawTopology(createSeededRng(`${seed}/story`), size), options);
}
