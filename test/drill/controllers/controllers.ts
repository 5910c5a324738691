import { join } from 'node:path';
import { bundle, PROGRAMS } from '../../../images/bundle.ts';
import { describeEnd } from '../../../local-cluster/support/managedProcess.ts';
import { OperatorCluster } from '../../integration/operator/operatorCluster.ts';
import { type Drill, type Finding, none, wrongInTheEnd } from '../drill.ts';
import { isGated, isRunning, podNames } from '../guests/podHistory.ts';
import { AIRFLOW_TASKS, BACKLOG, IMPATIENT_TASK, MODEL, rollout, WORKFLOWS } from './manifests.ts';
import { installPrograms, Programs } from './programs.ts';
import { isStep, NODE_COUNT, NODE_CPUS, Teams } from './teams.ts';

/** The README sets only the policy. The long lease lets the operator survive a busy machine. */
const FLAGS = ['--reclaim=FairShare', '--lease-seconds=60'];
const STEP_MS = 180_000;
/** Borrowers keep their room for 300 s, and ten of them are evicted in a minute. */
const SHARE_MS = 420_000;

interface Stage {
  readonly teams: Teams;
  readonly programs: Programs;
  readonly restartOperator: () => Promise<void>;
}

export const controllers: Drill = {
  judges:
    'unchanged Argo Workflows, Argo Rollouts and Airflow share a full cluster: no workflow fails, and canaries end',
  async run(say) {
    const python = await installPrograms(say);
    const all = await OperatorCluster.start({
      chart: true,
      scheduler: true,
      fakeNodes: NODE_COUNT,
      allocatable: { cpu: String(NODE_CPUS), memory: '32Gi', pods: '110' },
    });
    const [programs, teams] = [new Programs(all.cluster, python), new Teams(all, say)];
    try {
      await programs.startArgo();
      const parts = { operator: PROGRAMS.operator, journal: PROGRAMS.journal };
      const [bundled] = await bundle(join(all.cluster.dir, 'dist'), parts);
      const start = () => all.startOperator('operator', FLAGS, { program: bundled?.path ?? '' });
      let operator = await start();
      await fill(teams);
      return await play({
        teams,
        programs,
        async restartOperator() {
          teams.say('kill -9 of the operator');
          await all.kill(operator);
          operator = await start();
        },
      });
    } finally {
      for (const child of programs.started)
        if (child.ended() === undefined) await child.kill('SIGKILL');
        else if (child.ended() !== 'code 0') say(await describeEnd(child));
      await teams.stop();
      await all.stop();
    }
  },
};

/** Two teams take half of the cluster each. The workflows are the youngest work of theirs. */
async function fill(teams: Teams): Promise<void> {
  await teams.admit();
  let count = 0;
  for (const [objects, pods] of [
    [[rollout(1), MODEL], rollout(1).spec.replicas + MODEL.spec.replicas],
    [WORKFLOWS, WORKFLOWS.length],
  ] as const) {
    await teams.apply(...objects);
    count += pods;
    await teams.until(`${count} Pods run`, () => teams.pods.filter(isRunning).length === count);
  }
  await teams.apply(BACKLOG);
  await teams.until('the cluster is full', () => teams.isFull);
}

async function play({ teams, programs, restartOperator }: Stage): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  const judge = async (what: string, ...wait: Parameters<typeof wrongInTheEnd>) => {
    const finding = none(what, await wrongInTheEnd(...wait));
    teams.say(`${what}: ${finding.seen}`);
    if (!finding.isRight) await teams.describe();
    findings.push(finding);
  };
  const results = await programs.startAirflow([...AIRFLOW_TASKS, IMPATIENT_TASK]);
  await teams.until(
    "Airflow's Pods wait",
    () => teams.pods.filter(isStep).filter(isGated).length >= AIRFLOW_TASKS.length,
  );

  await teams.apply(rollout(2));
  await teams.until('a canary has begun', () =>
    teams.pods.some(({ spec }) => spec.containers[0]?.image?.endsWith(':2')),
  );
  await restartOperator();
  await Promise.all([
    judge('unfinished canaries on the full cluster', SHARE_MS, () => teams.unfinishedRollouts()),
    judge('teams below their share', SHARE_MS, () => teams.belowShare),
  ]);

  const node = teams.busiestNode;
  // An eviction fails a step without Mezzo too, so the drain lets the steps end, as administrators do.
  await teams.kubectl('drain', node, '--pod-selector=app');
  await restartOperator();
  await judge('Pods left on the drained node', STEP_MS, async () => {
    await teams.end(teams.podsOn(node));
    return podNames(teams.podsOn(node));
  });
  await teams.kubectl('uncordon', node);
  await judge('teams below their share after the drain', SHARE_MS, () => teams.belowShare);
  await teams.apply(rollout(3));
  await judge('unfinished canaries after the drain', STEP_MS, async () => {
    await teams.end(teams.backlog.slice(0, 1));
    return await teams.unfinishedRollouts();
  });

  await wrongInTheEnd(STEP_MS, async () => {
    await teams.end(teams.pods.filter(isStep));
    return podNames(teams.pods.filter(isStep));
  });
  await Promise.all([
    judge('Argo workflows that did not succeed', STEP_MS, () => teams.unfinishedWorkflows()),
    judge('Airflow tasks that did not succeed', STEP_MS, async () => {
      const byTask = await results();
      return AIRFLOW_TASKS.flatMap(({ task_id: id }) =>
        byTask.get(id) === 'succeeded' ? [] : `${id} ${byTask.get(id) ?? 'has not ended'}`,
      );
    }),
  ]);
  teams.say(
    `the task with Airflow's default timeout ${(await results()).get(IMPATIENT_TASK.task_id)}`,
  );
  return [...findings, none('evicted steps and tasks', [...teams.evictedSteps])];
}
