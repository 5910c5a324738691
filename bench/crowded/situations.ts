import { PODS } from '../../common/schema/kubeKinds.ts';
import { POD_SETS, POOLS, type PodSetObject } from '../../common/schema/mezzoKinds.ts';
import type { BatchJob } from '../../test/simulation/guests/controllers.ts';
import { keyOf } from '../../test/simulation/jobs.ts';
import type { GuestCluster } from './guestCluster.ts';
import type { Figures, Measurement } from './measurement.ts';
import { measurePreview } from './preview.ts';
import { timeAnswers } from './whatIf.ts';

type Situation = (run: Measurement, size: number) => Promise<Figures>;

const range = (length: number): number[] => Array.from({ length }, (_item, at) => at);
/** Returns an item of a list that repeats without end. */
const cycled = (names: readonly string[], at: number): string => names[at % names.length] ?? '';
const teamsOf = (cluster: GuestCluster, count: number): string[] =>
  range(count).map((at) => cluster.team(`team-${at}`));
const nodesOf = (cluster: GuestCluster, count: number, size: { cpus: number }): string[] =>
  range(count).map((at) => cluster.node(`node-${at}`, size));

const GPU_NODE = { cpus: 64, gpus: 8 };
const WHOLE_NODE = { cpus: 32, gpus: 8 };
const ONE_GPU = { cpus: 4, gpus: 1 };
const gangOf = (replicas: number) => ({
  ...WHOLE_NODE,
  replicas,
  annotations: { 'mezzo.dev/gang-size': `${replicas}` },
});

function neverComplete(job: BatchJob): void {
  job.completions = 1e6;
}

/** Fills nodes of 20 CPUs with Deployments of 3 and 7 replicas. */
function fillWithServices(cluster: GuestCluster, nodeCount: number) {
  const [teams, nodes] = [teamsOf(cluster, 20), nodesOf(cluster, nodeCount, { cpus: 20 })];
  let placed = 0;
  const services = range(4 * nodeCount).map((at) => {
    const replicas = at % 2 ? 3 : 7;
    const runsOn = range(replicas).map(() => cycled(nodes, placed++));
    return cluster.deployment(cycled(teams, at >> 1), `web-${at}`, { replicas, runsOn });
  });
  return { nodes, services };
}

/** A third of the nodes is lost, and its Pods are deleted. An operator starts two minutes later. */
const lostZone =
  (deletion: { readonly gracePeriodSeconds?: number }): Situation =>
  async (run, size) => {
    const { cluster, core } = run;
    const { nodes } = fillWithServices(cluster, size);
    await run.age();
    for (const pod of cluster.lose(nodes.filter((_node, at) => at % 3 === 0))) {
      cluster.api.delete(PODS, keyOf(pod), deletion);
      await core.run(0.01);
    }
    await core.run(120);
    run.startOperator();
    return run.measure(45);
  };

/** Counts the Jobs that still wait, and whose PodSet gives no reason. */
function countUnexplained(cluster: GuestCluster, jobs: readonly BatchJob[]): number {
  const sets = [...cluster.api.all(POD_SETS)] as PodSetObject[];
  const explained = new Set(sets.map(({ spec, status }) => status?.pending && spec.owner.name));
  return jobs.filter((job) => job.gated.length > 0 && !explained.has(job.name)).length;
}

export const SITUATIONS = {
  /** `size` Jobs of one Pod wait for 100 full nodes. Each Job that ends is followed by a new one. */
  async backlog(run, size) {
    const { cluster } = run;
    const nodes = nodesOf(cluster, 100, { cpus: 10 });
    let count = 0;
    const submit = (team = '', runsOn: readonly string[] = []) =>
      cluster.job(team, `job-${count++}`, { replicas: 1, runsOn });
    const jobs = teamsOf(cluster, 10).flatMap((team) =>
      range(nodes.length + size / 10).map((at) => submit(team, nodes.slice(at, at + 1))),
    );
    await run.warmUp(Math.max(8, size / 500));
    run.keepEnding((pod) => submit(pod.metadata.namespace));
    return { ...(await run.measure(15)), left: countUnexplained(cluster, jobs) };
  },

  /** The Pods of `backlog`, in one Job for each of the ten teams. */
  async 'ten-jobs'(run, size) {
    const { cluster } = run;
    const runsOn = nodesOf(cluster, 100, { cpus: 10 });
    for (const team of teamsOf(cluster, 10))
      neverComplete(cluster.job(team, 'all', { replicas: runsOn.length + size / 10, runsOn }));
    await run.warmUp(8);
    run.keepEnding();
    return run.measure(15);
  },

  /** The lost Pods of `size` nodes stay in Terminating. */
  zone: lostZone({}),

  /** Somebody has removed the lost Pods. */
  'zone-cleared': lostZone({ gracePeriodSeconds: 0 }),

  /** A gang of `size` whole nodes takes its guarantee, about half the cluster, from Pods of one GPU. */
  async gang(run, size) {
    const { cluster } = run;
    const nodes = nodesOf(cluster, Math.ceil((size * 1_000) / 512), GPU_NODE);
    const [teams, gpus] = [teamsOf(cluster, 4), nodes.flatMap((node) => range(8).map(() => node))];
    for (let at = 0; gpus.length > 0; at += 1) {
      const runsOn = gpus.splice(0, 40);
      cluster.job(cycled(teams, at), `sweep-${at}`, {
        ...ONE_GPU,
        replicas: runsOn.length,
        runsOn,
      });
    }
    const team = cluster.team('train', { guarantees: { gpus: `${8 * size}` } });
    await run.warmUp(6);
    const gang = cluster.job(team, 'gang', gangOf(size));
    return run.measure(300, () => size - gang.running.length);
  },

  /** A tenth of `size` Deployments roll out together on a full cluster. */
  async rollouts(run, size) {
    const rolling = fillWithServices(run.cluster, size / 4).services.slice(0, size / 10);
    await run.warmUp(3);
    for (const [at, each] of rolling.entries())
      run.core.clusterClock.setTimer(50 * at, () => each.rollOut());
    return run.measure(
      60,
      () => rolling.filter((each) => each.renewed.length < each.replicas).length,
    );
  },

  /** `size` teams share eight GPU models. Each has a Job for any model, and one for a single model. */
  async pools(run, size) {
    const { cluster } = run;
    const modelOf = (at: number) => ({ model: `m${at % 8}` });
    cluster.create(POOLS, 'gpu', { byLabel: 'model' });
    const gpus = range(240).flatMap((at) => {
      const node = cluster.node(`node-${at}`, { ...GPU_NODE, labels: modelOf(at) });
      return range(8).map(() => ({ node, ...modelOf(at) }));
    });
    for (const [at, team] of teamsOf(cluster, size).entries()) {
      const [own, nodeSelector] = [gpus.filter((_gpu, index) => index % size === at), modelOf(at)];
      const tasks = (isOfModel: boolean, waiting: number) => {
        const used = own.filter(({ model }) => (model === nodeSelector.model) === isOfModel);
        return { gpus: 1, replicas: used.length + waiting, runsOn: used.map(({ node }) => node) };
      };
      neverComplete(cluster.job(team, 'any', { ...tasks(false, 3), cpus: 2 + (at % 4) }));
      neverComplete(cluster.job(team, 'one', { ...tasks(true, 2), cpus: 6, nodeSelector }));
    }
    await run.warmUp(10);
    run.keepEnding();
    return run.measure(10);
  },

  /** `size` gangs of 4 to 16 whole nodes wait for 240 nodes. Every 5 s a gang of 8 ends. */
  async gangs(run, size) {
    const { cluster } = run;
    const [teams, nodes] = [teamsOf(cluster, 10), nodesOf(cluster, 240, GPU_NODE)];
    const running = range(30).map((at) =>
      cluster.job(cycled(teams, at), `running-${at}`, { ...gangOf(8), runsOn: nodes.splice(0, 8) }),
    );
    for (const at of range(size))
      cluster.job(cycled(teams, at), `waiting-${at}`, gangOf(4 * 2 ** (at % 3)));
    await run.warmUp(8);
    run.every(5_000, () => {
      for (const pod of running.shift()?.running ?? []) run.succeed(pod);
    });
    return run.measure(24);
  },

  /** Services use half the GPUs of each of `size` nodes. One Job in 20 nodes needs a whole node. */
  async moves(run, size) {
    const { cluster } = run;
    const [team, nodes] = [cluster.team('team'), nodesOf(cluster, size, GPU_NODE)];
    for (const at of range(size)) {
      const runsOn = range(4).map((each) => cycled(nodes, 4 * at + each));
      cluster.deployment(team, `model-${at}`, { ...ONE_GPU, replicas: 4, runsOn });
    }
    await run.warmUp(8, { move: true });
    const jobs = range(size / 20).map((at) =>
      cluster.job(team, `whole-${at}`, { ...WHOLE_NODE, replicas: 1 }),
    );
    return run.measure(90, () => jobs.filter((job) => job.running.length === 0).length);
  },

  /** Six preemptible Pods use 12 of the 16 CPUs of each of `size` nodes. Their team asks what-ifs. */
  async 'what-if'(run, size) {
    const { cluster } = run;
    const [team, nodes] = [cluster.team('team'), nodesOf(cluster, size, { cpus: 16 })];
    // With equal priority, a new service would preempt some of these Pods instead of waiting.
    const plan = { cpus: 2, tier: 'preemptible', priority: 1, replicas: 6 };
    for (const at of range(size)) {
      const runsOn = range(6).map((each) => cycled(nodes, 6 * at + each));
      cluster.deployment(team, `web-${at}`, { ...plan, runsOn });
    }
    await run.warmUp(Math.max(8, size / 100));
    const answerMs = await timeAnswers(run, team);
    return { ...(await run.measure(1)), answerMs };
  },

  /** Twenty teams fill `size` nodes with 20 Pods each, in Deployments of ten. A tenth as many Pods wait. */
  async preview(run, size) {
    const { cluster } = run;
    const [teams, nodes] = [teamsOf(cluster, 20), nodesOf(cluster, size, { cpus: 20 })];
    const plan = { cpus: 1, tier: 'preemptible', replicas: 10 };
    for (const at of range(2 * size)) {
      const runsOn = range(10).map((each) => cycled(nodes, 10 * at + each));
      cluster.deployment(cycled(teams, at), `web-${at}`, { ...plan, runsOn });
    }
    await run.warmUp(8);
    // The first team has half of them, and gets the higher weight.
    for (const at of range(size / 5))
      cluster.deployment(cycled(teams, at % 2 === 0 ? 0 : at), `late-${at}`, plan);
    const figures = await run.measure(10);
    return { ...figures, preview: await measurePreview(cluster.api) };
  },
} as const satisfies Record<string, Situation>;

export type SituationName = keyof typeof SITUATIONS;
