import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { GANG_OWNER_KINDS } from '../../../common/schema/gangOwner.ts';
import { NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { ROLES } from '../../../common/schema/mezzoKinds.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { describeEnd, type ManagedProcess } from '../../../local-cluster/support/managedProcess.ts';
import { renderChart } from '../../../local-cluster/up/renderChart.ts';
import { eventually, OperatorCluster } from '../../integration/operator/operatorCluster.ts';
import { objectOf } from '../../support/trainingManifests.ts';
import { atMost, between, type Drill, equal, type Finding, none } from '../drill.ts';
import { isEvicted, isGated, podNames } from '../guests/podHistory.ts';
import { CONTROLLERS, startController } from './controllers.ts';
import { playHardCases } from './hardCases.ts';
import { Run } from './run.ts';
import { GPU, WORKS } from './works.ts';

const TEAMS = ['a', 'b'];
/** Four gangs fit. The ninth node has room for half of a fifth. */
const NODES = 9;
const FLAGS = [`--gangs-of=${GANG_OWNER_KINDS.join()}`, '--lease-seconds=60'];
const MAX_SECONDS = 180;
/** A gang may start while the operator restarts. The wait for a gang's room is longer. */
const START_SECONDS = 20;

type Say = (line: string) => void;

export const training: Drill = {
  async run(say, [part] = []) {
    const parts = Object.entries(PARTS).filter(([name]) => name === (part ?? name));
    if (parts.length === 0) throw new Error(`the parts are ${Object.keys(PARTS).join(' and ')}`);
    if (part !== 'hard-cases')
      await ensureAssets(
        CONTROLLERS.map(({ name }) => name),
        { log: say },
      );
    const allocatable = { cpu: '64', memory: '256Gi', pods: '110', [GPU]: '8' };
    const findings: Finding[] = [];
    for (const [, playPart] of parts) {
      const all = await OperatorCluster.start({
        chart: true,
        scheduler: true,
        fakeNodes: NODES,
        allocatable,
      });
      try {
        await setUp(all);
        findings.push(...(await playPart(all, say)));
      } finally {
        await all.stop();
      }
    }
    return findings;
  },
};

/** Each part gets a new cluster, in which no role has usage history. */
const PARTS = { controllers: playControllers, 'hard-cases': playHardCases };

async function playControllers(all: OperatorCluster, say: Say): Promise<readonly Finding[]> {
  const runs = TEAMS.flatMap((team) => WORKS.map((work) => new Run(all.kube, work, team)));
  const dashboard = rayDashboard(runs);
  const children: ManagedProcess[] = [];
  try {
    await once(dashboard.listen(0, '127.0.0.1'), 'listening');
    const proxy = `http://127.0.0.1:${(dashboard.address() as AddressInfo).port}`;
    for (const each of CONTROLLERS) children.push(await startController(all.cluster, each, proxy));
    const operator = await all.startOperator('operator', FLAGS);
    await submit(all, runs);
    return await play(all, runs, {
      say,
      async restart() {
        await all.kill(operator);
        await all.startOperator('operator-2', FLAGS);
      },
    });
  } finally {
    for (const child of children) if (child.ended()) say(await describeEnd(child));
    await Promise.all(children.map((child) => child.stop()));
    dashboard.close();
  }
}

/** No Ray runs on simulated nodes, so this server tells KubeRay the state of each team's job. */
const rayDashboard = (runs: readonly Run[]): Server =>
  createServer(({ headers }, response) => {
    const namespace = headers.host?.split('.')[1];
    const isDone = runs.find(({ title }) => title === `${namespace}/rayjob`)?.isDone;
    response.end(JSON.stringify({ status: isDone ? 'SUCCEEDED' : 'RUNNING' }));
  });

async function setUp(all: OperatorCluster): Promise<void> {
  const rules = await renderChart([
    `--set=guests.gangsOf={${GANG_OWNER_KINDS.join()}}`,
    '--show-only=templates/rbac/operator.yaml',
  ]);
  await all.cluster.kubectl(['auth', 'reconcile', '--filename=-'], rules);
  await all.cluster.pki.issueTo('tls', { commonName: 'webhooks', hosts: ['127.0.0.1'] });
  const labels = { 'mezzo.dev/admit': 'true' };
  for (const name of TEAMS) {
    await all.make(ROLES, name, { path: name });
    await all.kube.create(NAMESPACES, {
      metadata: { name, labels, annotations: { 'mezzo.dev/role': name } },
    });
  }
}

/** All of a's work is older than b's. The nodes open once all waits, so no reclaim is needed. */
async function submit({ kube, cluster }: OperatorCluster, runs: readonly Run[]): Promise<void> {
  await cluster.kubectl(['cordon', '--selector=kubernetes.io/hostname']);
  for (const { work, key, title } of runs)
    await eventually(`${title} to be accepted`, () =>
      kube.create(work.manifest.ref, objectOf(work.manifest, key)),
    );
  await eventually('a gated Pod of each work', async () => {
    const gated = podNames((await kube.list<Pod>(PODS, {})).items.filter(isGated));
    return runs.every(({ title }) => gated.some((name) => name.startsWith(title))) || undefined;
  });
  await cluster.kubectl(['uncordon', '--selector=kubernetes.io/hostname']);
}

async function play(
  { kube, cluster }: OperatorCluster,
  runs: readonly Run[],
  { say, restart }: { readonly say: Say; readonly restart: () => Promise<void> },
): Promise<readonly Finding[]> {
  const teams = TEAMS.map((team) => ({
    own: runs.filter(({ key }) => key.namespace === team),
    gpuSeconds: 0,
  }));
  const [evicted, startMs] = [new Set<string>(), performance.now()];
  let [elapsed, shown] = [0, ''];
  let restarted: Promise<string> | undefined;
  while (elapsed < MAX_SECONDS && !runs.every(({ hasEnded }) => hasEnded)) {
    await sleep(1000);
    const { items: pods } = await kube.list<Pod>(PODS, {});
    const seconds = (performance.now() - startMs) / 1000 - elapsed;
    elapsed += seconds;
    await Promise.all(runs.map((run) => run.advance(pods, seconds)));
    for (const name of podNames(pods.filter(isEvicted))) evicted.add(name);
    if (teams.every(({ own }) => own.some((run) => run.gpus + run.workedSeconds === 0)))
      for (const team of teams) for (const { gpus } of team.own) team.gpuSeconds += gpus * seconds;
    const holders = runs
      .flatMap(({ title, gpus }) => (gpus > 0 ? `${title} ${gpus}` : []))
      .join(', ');
    if (holders !== shown) say(`${Math.round(elapsed)} s, GPUs: ${holders || 'none'}`);
    shown = holders;
    if (restarted === undefined && runs.some(({ isDone }) => isDone)) {
      say('kill -9 of the operator');
      restarted = restart().then(() => 'replaced', String);
    }
  }
  if (elapsed >= MAX_SECONDS)
    say(await cluster.kubectl(['get', 'pods,podsets', '-A', '-o', 'wide']));
  const [ofA = 0, ofB = 0] = teams.map(({ gpuSeconds }) => gpuSeconds);
  return [
    between("a's share of the used GPUs while both teams wait", ofA / (ofA + ofB), 0.4, 0.6),
    equal('the killed operator', await restarted, 'replaced'),
    none('evicted Pods', [...evicted]),
    ...judge(runs),
  ];
}

function judge(runs: readonly Run[]): readonly Finding[] {
  const titles = (test: (run: Run) => unknown) => runs.filter(test).map(({ title }) => title);
  const partial = Math.max(...runs.map((run) => run.longestPartialSeconds));
  return [
    atMost('longest time that a part of a gang held GPUs', partial, START_SECONDS, 's'),
    equal(
      'crashed workers',
      titles((run) => run.hasCrashed).length,
      titles((run) => run.work.recovers).length,
    ),
    none(
      'gangs that lost a node on which nothing crashed',
      titles(({ hasLostNode }) => hasLostNode),
    ),
    none(
      'work that failed or did not end',
      titles(({ hasEnded }) => !hasEnded),
    ),
  ];
}
