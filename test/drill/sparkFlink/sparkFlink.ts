import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import { atMost, between, type Drill, equal, type Finding } from '../drill.ts';
import type { ExampleRun } from '../guests/exampleDrill.ts';
import {
  everSeen,
  heldCpuMillis,
  inNamespace,
  isEvicted,
  isHolding,
  type PodFilter,
  type Snapshot,
} from '../guests/podHistory.ts';
import { sparkImage } from '../guests/sparkImage.ts';
import { flinkImage } from './flinkImage.ts';
import { followSection, SECTIONS, SUM_OF_SQUARES } from './guide.ts';
import { type GuideStage, onGuideStage } from './guideStage.ts';
import {
  findLeader,
  installShop,
  isFull,
  isTask,
  isWeb,
  NODE_CPU_MILLIS,
  NODES,
  runningCpuMillis,
  WEB_CPU_MILLIS,
} from './sharedCluster.ts';

const PROGRAMS = [
  { name: 'spark', image: () => sparkImage('3.5.7'), result: /^sum of squares: (\d+)$/m },
  { name: 'flink', image: flinkImage, result: /^\| +(\d+) \|$/m },
] as const;
type Program = (typeof PROGRAMS)[number];

/** The example's role has the weight 2, and the Deployment's has 1. */
const FAIR_FRACTION = 2 / 3;
/** Each program wants two tasks of 1 CPU, which is as many as fit in the share. */
const TASKS = 2;
const TASK_CPU_MILLIS = 1_000;
const SHARE_WITHIN_SECONDS = 120;
const FIRST_TASK_MS = 10 * 60_000;

const isData = inNamespace('data');
const isReadyScheduler: PodFilter = (pod) =>
  isData(pod) &&
  !isTask(pod) &&
  (pod.status?.conditions ?? []).some(({ type, status }) => type === 'Ready' && status === 'True');

export const sparkFlink: Drill = {
  async run(say, names = []) {
    if (!names.every((wanted) => PROGRAMS.some(({ name }) => name === wanted)))
      throw new Error(`${names.join(' ')}: choose spark or flink, or neither for both`);
    const programs = PROGRAMS.filter(({ name }) => names.length === 0 || names.includes(name));
    say('building stand-ins for the images of the example, unless they are cached');
    const images: string[] = [];
    for (const { image } of programs) images.push(await image());
    return await onGuideStage({ say, images, realNodes: NODES.length }, async (stage) => {
      await installShop(stage.cluster);
      await followSection(stage.shell, SECTIONS.prepare);
      await stage.run.until('the Deployment fills the cluster', isFull);
      const findings: Finding[] = [];
      for (const program of programs) findings.push(...(await play(program, stage)));
      return findings;
    });
  },
};

async function play(program: Program, stage: GuideStage): Promise<readonly Finding[]> {
  const { cluster, run, shell } = stage;
  const from = run.history.length - 1;
  const leader = await findLeader(cluster, run);
  const reading = followSection(shell, SECTIONS[program.name]);
  // Mezzo makes room for one task first, so the next leader has to make room for the second.
  const killing = firstTask(run, reading).then(async () => {
    await leader.kill();
    run.say(`${program.name} has launched a task, and the leader is killed`);
    return performance.now();
  });
  const [output, killedAtMs] = await Promise.all([reading, killing]).catch(async (error) => {
    run.say(await schedulerLog(run));
    throw error;
  });
  await run.until(
    `${program.name} has ended, and the Deployment fills the cluster again`,
    (pods) => !pods.filter(isData).some(isHolding) && isFull(pods),
  );
  const hasNewLeader = (await findLeader(cluster, run)).identity !== leader.identity;
  return [
    equal('sum of squares', Number(program.result.exec(output)?.[1]), SUM_OF_SQUARES),
    equal('leader at the end', hasNewLeader ? 'another' : 'the same', 'another'),
    ...judgePods(run.history.slice(from), killedAtMs),
  ].map((finding) => ({ ...finding, what: `${program.name}: ${finding.what}` }));
}

/** Waits for the first task, but not beyond the end of the guide's commands. */
async function firstTask({ history }: ExampleRun, reading: Promise<unknown>): Promise<void> {
  let reason: string | undefined;
  const end = () => (reason = 'the commands of the guide have ended');
  reading.then(end, end);
  const find = () => history.at(-1)?.pods.filter(isTask).find(isHolding);
  const giveUp = () => reason;
  await waitFor('the first task', find, { timeoutMs: FIRST_TASK_MS, pollMs: 20, giveUp });
}

function judgePods(history: readonly Snapshot[], killedAtMs: number): readonly Finding[] {
  const firstAtMs = (isReached: (pods: readonly Pod[]) => boolean): number =>
    history.find(({ pods }) => isReached(pods))?.atMs ?? Number.NaN;
  const readyAtMs = firstAtMs((pods) => pods.some(isReadyScheduler));
  const sharedAtMs = firstAtMs((pods) => runningCpuMillis(pods, isTask) >= TASKS * TASK_CPU_MILLIS);
  // A placeholder has requests but no node, and takes nothing from the shares.
  const onNodes = history[0]?.pods.filter(({ spec }) => spec.nodeName !== undefined) ?? [];
  const others = onNodes.filter((pod) => !isData(pod) && !isWeb(pod));
  const fairMillis = FAIR_FRACTION * (NODES.length * NODE_CPU_MILLIS - heldCpuMillis(others));
  const peakMillis = Math.max(...history.map(({ pods }) => heldCpuMillis(pods.filter(isData))));
  const tasksIn = (part: readonly Snapshot[]): number => everSeen(part, isTask, isHolding).length;
  const before = history.filter(({ atMs }) => atMs <= killedAtMs);
  return [
    atMost(
      'from the start of the scheduler until both tasks run',
      (sharedAtMs - readyAtMs) / 1000,
      SHARE_WITHIN_SECONDS,
      's',
    ),
    between(
      'milli-CPUs of the role, within one task of its fair share',
      peakMillis,
      Math.round(fairMillis - TASK_CPU_MILLIS),
      Math.round(fairMillis),
    ),
    equal('tasks launched before the kill', tasksIn(before), 1),
    equal('tasks launched in all', tasksIn(history), TASKS),
    atMost(
      'evicted Pods of the Deployment',
      everSeen(history, isWeb, isEvicted).length,
      Math.ceil(peakMillis / WEB_CPU_MILLIS),
    ),
  ];
}

function schedulerLog({ history, kubectl }: ExampleRun): Promise<string> {
  const name = everSeen(history, isReadyScheduler).at(-1)?.metadata.name ?? '';
  return kubectl(['logs', '--namespace=data', name, '--tail=60']).catch(String);
}
