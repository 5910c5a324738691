import { GANG_OWNER_KINDS } from '../../common/schema/gangOwner.ts';
import { NAMESPACES } from '../../common/schema/kubeKinds.ts';
import { BatchJob } from '../../test/simulation/guests/controllers.ts';
import { type GuestPlan, guestTemplate } from '../../test/simulation/guests/guestPlan.ts';
import type { OwnerOptions, PodOwner } from '../../test/simulation/guests/podOwner.ts';
import {
  inKueueGroup,
  installOwnerCrds,
  JobSet,
  LeaderWorkerSet,
  RayCluster,
} from '../../test/simulation/training/gangOwners.ts';
import { job, nodes, reclaiming, role, type Trial } from '../../test/support/trial.ts';
import { exactly } from './poolRows.ts';
import { type Row } from './row.ts';

const TEAMS = ['a', 'b'];
export const WITH_OWNERS = {
  hasGuests: true,
  config: { ...reclaiming('FairShare'), gangsOf: GANG_OWNER_KINDS },
};

/** Adds nodes of 8 GPUs. Returns the options of an owner in a team, whose Pods fill a node each. */
export async function setUp(trial: Trial, count: number) {
  const { api } = trial;
  installOwnerCrds(api);
  // The label of a Stage leaves a team's role open to the jobs that `job` puts into another namespace.
  const labels = { 'mezzo.dev/admit': 'true', 'mezzo.dev/stage': 'team' };
  for (const name of TEAMS)
    api.create(NAMESPACES, { metadata: { name, labels, annotations: { 'mezzo.dev/role': name } } });
  await trial.play([...TEAMS.map((name) => role(name)), ...nodes(count, { gpus: 8 })]);
  return (name: string, replicas: number, plan: GuestPlan = {}): OwnerOptions => ({
    api,
    name,
    namespace: name,
    replicas,
    template: guestTemplate(name, { gpus: 8, ...plan }),
  });
}

const byRunning = (left: PodOwner, right: PodOwner) => right.running.length - left.running.length;
const split = (owners: readonly PodOwner[]) =>
  owners.map(({ running }) => running.length).join(':');

export const OWNER_ROWS: readonly Row[] = [
  exactly({
    ...WITH_OWNERS,
    row: 40,
    situation: "6 nodes; two groups of 4 whole-node Pods with Kueue's group settings",
    right: '4:0',
    async see(trial) {
      const inTeam = await setUp(trial, 6);
      const groups = TEAMS.map((team) => new BatchJob(inTeam(team, 4, inKueueGroup(team, 4))));
      await trial.play([], 420);
      return split(groups.sort(byRunning));
    },
  }),
  exactly({
    ...WITH_OWNERS,
    row: 41,
    situation: 'the same as two unchanged JobSets; then the running one restarts',
    right: '4:0, then 4:0',
    async see(trial) {
      const inTeam = await setUp(trial, 6);
      const sets = TEAMS.map((team) => new JobSet(inTeam(team, 4)));
      await trial.play([], 420);
      const before = split(sets.sort(byRunning));
      sets[0]?.restart();
      await trial.play([], 60);
      return `${before}, then ${split(sets)}`;
    },
  }),
  exactly({
    ...WITH_OWNERS,
    row: 42,
    situation: 'room for 10 Pods; a LeaderWorkerSet has 3 groups of 4 that follow their leaders',
    right: '8 run, 1 waits; 2 other tasks start',
    async see(trial) {
      const inTeam = await setUp(trial, 10);
      const set = new LeaderWorkerSet(inTeam('a', 3));
      await trial.play([], 120);
      await trial.play([job('b', 2, { gpus: 8 })]);
      return `${set.running.length} run, ${set.gated.length} waits; ${trial.running('b')} other tasks start`;
    },
  }),
  exactly({
    ...WITH_OWNERS,
    row: 43,
    situation: 'a RayCluster with 2 to 10 workers fills 4 nodes; b wants them all',
    right: 'the head and 2 workers stay, b runs 2',
    async see(trial) {
      const inTeam = await setUp(trial, 4);
      const ray = new RayCluster(inTeam('a', 10));
      await trial.play([], 30);
      const first = new Set(ray.running.map(({ metadata }) => metadata.uid));
      await trial.play([job('b', 4, { gpus: 8 })], 420);
      const kept = ray.running.filter(({ metadata }) => first.has(metadata.uid));
      const workers = kept.filter(({ metadata }) => metadata.name !== 'a-head').length;
      return `${kept.length > workers ? 'the' : 'no'} head and ${workers} workers stay, b runs ${trial.running('b')}`;
    },
  }),
];
