import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { NODES } from '../../../common/schema/kubeKinds.ts';
import { bundle, PROGRAMS } from '../../../images/bundle.ts';
import { describeEnd } from '../../../local-cluster/support/managedProcess.ts';
import { eventually, OperatorCluster } from '../../integration/operator/operatorCluster.ts';
import { ClusterWatch } from '../clusterWatch.ts';
import { type Drill, type Finding, none } from '../drill.ts';
import { drawStory } from './drawStory.ts';
import { PROMISES } from './judgeChapter.ts';
import { OWNER_REFS } from './manifests.ts';
import { type Outcome, playStory, type Stage, timeOfDay } from './playStory.ts';

const OPTIONS = { stories: { type: 'string' }, from: { type: 'string' } } as const;

/** More stories saturate the API server on two cores, and an eviction then takes seconds. */
const SIDE_BY_SIDE = 18;
/** The stories begin one after another, so that they are in different steps at each kill. */
const STAGGER_MS = 1_000;
/**
 * The times for which the operators lead, in turn. The long one lets timers of a minute run out.
 * The short ones speed up fair shares, because each leader may reclaim ten Pods in its first minute.
 */
const TERMS_MS = [25_000, 80_000, 25_000];
/** The time in which a Pod that was bound during an outage appears in its owner's status. */
const STATUS_DELAY_MS = 3_000;

export const unchanged: Drill = {
  async run(say, args = []) {
    const { values } = parseArgs({ args: [...args], options: OPTIONS });
    const [count, from] = [Number(values.stories), Number(values.from)];
    if (![count, from].every((value) => Number.isSafeInteger(value) && value >= 1))
      throw new Error('--stories and --from must be whole numbers of at least 1');
    const all = await OperatorCluster.start({
      chart: true,
      scheduler: true,
      fakeNodes: 1,
      // The default of 20 calls a second for each controller would be shared by all stories.
      controllerManagerArgs: ['--kube-api-qps=200', '--kube-api-burst=400'],
    });
    const watch = new ClusterWatch(all.kube, [NODES, ...Object.values(OWNER_REFS)]);
    const over = new AbortController();
    try {
      const operator = { awayUntilMs: Infinity, kills: 0 };
      const isOperatorAway = () => performance.now() < operator.awayUntilMs;
      const seeds = Array.from({ length: count }, (_, index) => from + index);
      const outcomes = await Promise.race([
        playAll({ kube: all.kube, watch, isOperatorAway }, seeds, say),
        keepKilling(all, operator, say, over.signal),
      ]);
      say(`${count} stories from seed ${from}; the operator was killed ${operator.kills} times`);
      return findingsOf(outcomes);
    } finally {
      over.abort();
      await watch.stop();
      await all.stop();
    }
  },
};

/** Runs one operator after another. Rejects if one ends by itself, or when the signal aborts. */
async function keepKilling(
  all: OperatorCluster,
  state: { awayUntilMs: number; kills: number },
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<never> {
  // A bundle starts faster than the sources.
  const programs = { operator: PROGRAMS.operator, journal: PROGRAMS.journal };
  const [bundled] = await bundle(join(all.cluster.dir, 'dist'), programs);
  for (; ; state.kills += 1) {
    signal.throwIfAborted();
    const operator = await all.startOperator('operator', [], { program: bundled?.path ?? '' });
    await eventually('the operator to lead', async () => (await operator.isLeading()) || undefined);
    say(`${timeOfDay()} an operator leads`);
    state.awayUntilMs = performance.now() + STATUS_DELAY_MS;
    await sleep(TERMS_MS[state.kills % TERMS_MS.length], undefined, { signal });
    if (operator.process.ended() !== undefined)
      throw new Error(await describeEnd(operator.process));
    state.awayUntilMs = Infinity;
    say(`${timeOfDay()} the operator is killed`);
    await all.kill(operator);
  }
}

async function playAll(
  stage: Stage,
  seeds: readonly number[],
  say: (line: string) => void,
): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  const queue = seeds.values();
  const lanes = seeds.slice(0, SIDE_BY_SIDE).map(async (_, lane) => {
    await sleep(lane * STAGGER_MS);
    for (const seed of queue) {
      const startMs = performance.now();
      const outcome = await playStory(stage, drawStory(seed));
      const { report } = outcome;
      const seconds = Math.round((performance.now() - startMs) / 1_000);
      outcomes.push(outcome);
      say(`seed ${seed}: ${report.length === 0 ? 'right' : 'WRONG'} after ${seconds} s`);
      const replay = `replay: npm run drill -- unchanged --stories 1 --from ${seed}`;
      if (report.length > 0) say([...report, replay].map((line) => `  ${line}`).join('\n'));
    }
  });
  await Promise.all(lanes);
  return outcomes.toSorted((left, right) => left.seed - right.seed);
}

function findingsOf(outcomes: readonly Outcome[]): readonly Finding[] {
  const seedsWhere = (isWrong: (outcome: Outcome) => boolean): readonly string[] =>
    outcomes.filter(isWrong).map(({ seed }) => `seed ${seed}`);
  const promises = Object.entries(PROMISES).map(([name, { text }]) => {
    const verdictsOf = ({ verdicts }: Outcome) =>
      verdicts.filter(({ promise }) => promise === name);
    return none(
      `stories that break "${text}" (${outcomes.flatMap(verdictsOf).length} checks)`,
      seedsWhere((outcome) => verdictsOf(outcome).some(({ fault }) => fault !== undefined)),
    );
  });
  const unplayed = seedsWhere(({ error }) => error !== undefined);
  return [...promises, none('stories that could not be played', unplayed)];
}
