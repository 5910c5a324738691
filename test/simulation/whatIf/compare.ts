import { STORAGE_CLASSES } from '../../../common/schema/kubeKinds.ts';
import type { Operator } from '../../../operator/src/manager/operator.ts';
import type { ImaginedManifest, WhatIf } from '../../../operator/src/whatIf/types.ts';
import { isRunning } from '../guests/guestFacts.ts';
import { GuestWorld } from '../guests/guestWorld.ts';
import { sum } from '../model/facts/amounts.ts';
import { POD_GROUPS } from '../model/facts/demand.ts';
import { type Case, generateCase, type WorkPlan } from './generate.ts';
import { applyObject, type Written, writePolicy, writeWork } from './manifest.ts';

/** Long enough for evictions, reclaim, and the accumulation that begins after 30 seconds. */
const SETTLE_SECONDS = 45;

/** Returns one answer for each workload of the manifest. */
export type Asker = (operator: Operator, manifest: ImaginedManifest) => Promise<readonly WhatIf[]>;

export const askTogether: Asker = async (operator, manifest) =>
  (await operator.whatIfManifest(manifest)).answers;

interface Fate {
  /** The instances that run once the cluster has settled. */
  readonly runs: number;
  /** The Pods from before the manifest that were evicted for them. */
  readonly victims: number;
}

export interface Comparison {
  readonly name: string;
  readonly predicted: Fate;
  readonly happened: Fate;
  readonly uncertain: string | undefined;
}

export const agrees = ({ predicted, happened }: Comparison): boolean =>
  predicted.runs === happened.runs && predicted.victims === happened.victims;

/** Asks about the manifest of a seed, applies it, and returns both outcomes for each workload. */
export async function compareSeed(seed: number, ask = askTogether): Promise<Comparison[]> {
  const plan = generateCase(seed);
  const world = await startCluster(plan);
  const written = [...writePolicy(plan.manifest), ...plan.manifest.work.flatMap(writeWork)];
  const workloads = written.filter(({ work }) => work);
  const question = {
    workloads: workloads.map(imagined),
    objects: written.filter(({ work }) => !work).map(({ object }) => object),
  };
  const [answers] = await Promise.all([ask(world.leader.operator, question), world.pass(1)]);
  const victimsOf = watchVictims(world);
  for (const each of written) {
    applyObject(world, each);
    if (plan.gapMs > 0) await world.clock.advance(plan.gapMs);
  }
  await world.pass(SETTLE_SECONDS);
  return plan.manifest.work.map((work) => {
    const own = answers.filter((_answer, index) => workloads[index]?.work === work);
    const pods = world.live.filter(({ metadata }) => metadata.labels?.['app'] === work.name);
    return {
      name: work.name,
      predicted: {
        runs: sum(own, predictedRuns),
        victims: sum(own, ({ preempts }) => preempts?.inAll.victims ?? 0),
      },
      happened: { runs: pods.filter(isRunning).length, victims: victimsOf(work) },
      uncertain: own.find(({ uncertain }) => uncertain)?.uncertain,
    };
  });
}

const predictedRuns = ({ starts, preempts }: WhatIf): number =>
  sum(starts, ({ instances }) => instances) + (preempts?.inAll.instances ?? 0);

const imagined = ({ ref, object }: Written) =>
  ({
    mayReadClaims: true,
    ...(ref.group === 'mezzo.dev' ? { kind: ref.kind, job: object } : { object }),
  }) as ImaginedManifest['workloads'][number];

async function startCluster({ nodes, reclaim, quotas, running }: Case): Promise<GuestWorld> {
  const sharing = { reclaim, afterMs: 2_000, minRunMs: 0 };
  const world = new GuestWorld({ nodes, config: { sharing } });
  world.api.register({ ref: POD_GROUPS });
  const disks = { metadata: { name: 'disks' }, provisioner: 'disks.example.com' };
  world.api.create(STORAGE_CLASSES, disks);
  for (const { role, kind, cpus } of quotas) world.quota(role, { [kind]: { cpus } });
  world.startOperator();
  await world.pass(1);
  for (const each of running.flatMap(writeWork)) applyObject(world, each);
  await world.pass(running.length === 0 ? 1 : 12);
  return world;
}

/** Attributes each evicted Pod to the workload whose stored preemptions name it. */
function watchVictims(world: GuestWorld): (work: WorkPlan) => number {
  const before = world.live.filter(isRunning).map(({ metadata }) => metadata.uid ?? '');
  const takers = new Map<string, string>();
  world.api.onCommit(({ change: { object } }) => {
    const { status } = object as { status?: { preemptions?: unknown } };
    const records = JSON.stringify(status?.preemptions ?? []);
    for (const uid of before)
      if (records.includes(`"${uid}"`)) takers.set(uid, object.metadata.name);
  });
  return ({ name }) => {
    const left = new Set(world.live.map(({ metadata }) => metadata.uid));
    return before.filter((uid) => !left.has(uid) && takers.get(uid)?.includes(name)).length;
  };
}
