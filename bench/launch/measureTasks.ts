import { OperatorCluster } from '../../test/integration/operator/operatorCluster.ts';
import { report } from '../harness.ts';
import { round } from '../statistics.ts';
import { nonOperatorShare } from './cpuClock.ts';
import type { LegSize } from './legs.ts';
import { readRequests, requestsPerTask } from './operatorRequests.ts';
import { QUIET_NODES } from './quietNodes.ts';
import { RunningPods } from './runningPods.ts';
import { startScheduler } from './startScheduler.ts';
import { copyingLeg, mezzoLeg, type TaskLeg } from './taskLegs.ts';
import { signal, type Turn, Turns } from './turns.ts';

interface TaskSetup extends LegSize {
  readonly nodes: number;
  readonly onlyMezzo: boolean;
}

/** Each of the three legs is first in one round. */
const ROUNDS = 3;
/** A node has room for the Pods of all legs. */
const ALLOCATABLE = { cpu: '8', memory: '24Gi', pods: '110', 'ephemeral-storage': '100Gi' };

/** Compares three ways to start the same Pods, which take turns on one cluster. */
export async function measureTasks(setup: TaskSetup): Promise<object> {
  const { nodes, tasks, warmUp, onlyMezzo } = setup;
  report(`starts a cluster with ${nodes} nodes`);
  const all = await OperatorCluster.start({
    chart: true,
    fakeNodes: nodes,
    allocatable: ALLOCATABLE,
    ...QUIET_NODES,
  });
  const pods = new RunningPods(all.kube);
  const turns = new Turns(all.cluster.dir, pods);
  const legs: TaskLeg[] = [];
  try {
    const [mezzo, scheduler] = await Promise.all([
      mezzoLeg(all),
      onlyMezzo ? undefined : startScheduler(all.cluster),
    ]);
    legs.push(mezzo);
    report('warms up');
    await turns.start(mezzo, Math.max(1, warmUp));
    if (scheduler) legs.push(await copyingLeg(all, nodes), await copyingLeg(all, nodes, scheduler));
    for (const leg of legs.slice(1)) await turns.start(leg, warmUp);
    const before = { requests: await readRequests(mezzo.metricsUrl), tasks: pods.acknowledged };
    const taken = await playRounds(turns, legs, tasks);
    signal(mezzo, 'SIGCONT');
    const requests = await readRequests(mezzo.metricsUrl);
    return {
      ...figuresOf(taken, setup),
      requests: requestsPerTask(before.requests, requests, pods.acknowledged - before.tasks),
      launchedAgain: mezzo.framework.lost,
    };
  } finally {
    pods.stop();
    for (const leg of legs) {
      signal(leg, 'SIGCONT');
      await leg.framework?.stop();
      await leg.program?.stop();
    }
    await all.stop();
  }
}

async function playRounds(turns: Turns, legs: readonly TaskLeg[], tasks: number): Promise<Turn[]> {
  const taken: Turn[] = [];
  for (let index = 0; index < Math.min(ROUNDS, tasks); index += 1) {
    const count = Math.ceil((tasks - index) / ROUNDS);
    for (const leg of [...legs.slice(index), ...legs.slice(0, index)])
      taken.push(await turns.take(leg, count, legs));
  }
  return taken;
}

function figuresOf(taken: readonly Turn[], { tasks, onlyMezzo }: TaskSetup): object {
  const totalOf = (name: Turn['leg']) => {
    const turns = taken.filter(({ leg }) => leg === name);
    const perTask = (figure: (turn: Turn) => number): number =>
      turns.reduce((sum, turn) => sum + figure(turn), 0) / tasks;
    const programs = Object.keys(turns[0]?.cpu ?? {});
    const cpuOf = (span: 'cpu' | 'runningCpu') =>
      Object.fromEntries(
        programs.map((key) => [key, round(perTask((turn) => turn[span][key] ?? 0))]),
      );
    return {
      perSecond: 1_000 / perTask((turn) => turn.runningMs),
      storedPerSecond: 1_000 / perTask((turn) => turn.storedMs),
      cpu: cpuOf('cpu'),
      runningCpu: cpuOf('runningCpu'),
    };
  };
  const mezzo = totalOf('mezzo');
  const mezzoPerSecond = round(mezzo.perSecond);
  if (onlyMezzo) return { mezzoPerSecond, cpu: { mezzo: mezzo.cpu } };
  const raw = totalOf('raw');
  const scheduler = totalOf('kubeScheduler');
  const ratios = (perSecond: number) => ({
    ratioRaw: round(perSecond / raw.perSecond),
    ratioKubeScheduler: round(perSecond / scheduler.perSecond),
  });
  return {
    mezzoPerSecond,
    rawPerSecond: round(raw.perSecond),
    kubeSchedulerPerSecond: round(scheduler.perSecond),
    ...ratios(mezzo.perSecond),
    limits: ratios(mezzo.perSecond / nonOperatorShare(mezzo.runningCpu)),
    withAcknowledgements: ratios(mezzo.storedPerSecond),
    cpu: {
      mezzo: mezzo.cpu,
      mezzoUntilRunning: mezzo.runningCpu,
      raw: raw.cpu,
      kubeScheduler: scheduler.cpu,
    },
  };
}
