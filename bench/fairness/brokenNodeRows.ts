import { GANG_OWNER_KINDS } from '../../common/schema/gangOwner.ts';
import { NAMESPACES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { AGENTS, type AgentObject } from '../../common/schema/mezzoKinds.ts';
import { BatchJob } from '../../test/simulation/guests/controllers.ts';
import { type GuestPlan, guestTemplate, onHost } from '../../test/simulation/guests/guestPlan.ts';
import type { NodeDefect } from '../../test/simulation/kubelet.ts';
import type { Change } from '../../test/simulation/model/changes.ts';
import { installOwnerCrds } from '../../test/simulation/training/gangOwners.ts';
import { job, nodes, reclaiming, role, type Trial } from '../../test/support/trial.ts';
import { exactly } from './poolRows.ts';
import { type Row } from './row.ts';

export const BROKEN = 'node-1';
export const WITH_GUESTS = {
  hasGuests: true,
  config: { ...reclaiming('FairShare'), gangsOf: GANG_OWNER_KINDS },
};

export const breaks = (defect: NodeDefect, name = BROKEN): Change => ({
  kind: 'nodeBreaks',
  name,
  defect,
});
export const REPAIR: Change = { kind: 'nodeIsRepaired', name: BROKEN };

/** Adds nodes of 8 GPUs, the roles a and b, and a namespace for guests. Records each bound Pod. */
export async function setUpGpus(trial: Trial, count: number) {
  const [{ api }, namespace, bound] = [trial, 'team', new Map<unknown, Pod>()];
  installOwnerCrds(api);
  api.create(NAMESPACES, { metadata: { name: namespace, labels: { 'mezzo.dev/admit': 'true' } } });
  api.onCommit(({ ref, change }) => {
    const pod = change.object as Pod;
    if (ref.plural === PODS.plural && pod.spec.nodeName) bound.set(pod.metadata.uid, pod);
  });
  await trial.play([role('a'), role('b'), ...nodes(count, { gpus: 8, cpus: 16 })]);
  const owner = (name: string, replicas: number, plan: GuestPlan = {}) => {
    const template = guestTemplate(name, { role: 'a', gpus: 1, ...plan });
    return { api, name, namespace, replicas, template };
  };
  const podsOf = (app: string) =>
    [...bound.values()].filter(({ metadata }) => metadata.name.startsWith(app));
  return {
    owner,
    podsOf,
    batch: (name: string, plan: GuestPlan = {}, backoffLimit = 0, replicas = 1) =>
      Object.assign(new BatchJob(owner(name, replicas, plan)), { backoffLimit }),
    /** Counts the Pods that were ever bound to the broken node. */
    tries: (app = '') => podsOf(app).filter(({ spec }) => spec.nodeName === BROKEN).length,
    /** Returns the reason of the broken node's condition `DevicesReady`. */
    devices: () =>
      (api.get(AGENTS, { name: BROKEN }) as AgentObject).status?.conditions?.find(
        ({ type }) => type === 'DevicesReady',
      )?.reason ?? 'no pause',
  };
}

/** Lets 40 Jobs without retries meet a node that runs one task, and rejects all further ones. */
async function rejectQueue(trial: Trial) {
  const cluster = await setUpGpus(trial, 4);
  const old = cluster.batch('old', { gpus: 4, podSpec: onHost(BROKEN) });
  await trial.play([]);
  const jobs = Array.from({ length: 40 }, (_item, at) => cluster.batch(`j${at}`, { gpus: 2 }));
  await trial.play([breaks('rejectsPods')], 120);
  return { ...cluster, old, jobs };
}

export const BROKEN_NODE_ROWS: readonly Row[] = [
  exactly({
    ...WITH_GUESTS,
    row: 54,
    situation:
      'time 9: one of four nodes fails every program; tries there of a Job, an AdhocJob and a gang',
    right: '1, 1, 1',
    async see(trial) {
      const { batch, tries } = await setUpGpus(trial, 4);
      batch('guest', { runSeconds: 20 }, 6);
      const plan = { role: 'a', gpus: 1, runSeconds: 20, spec: { maxRetries: 6 } };
      await trial.play([breaks('failsPrograms'), job('adhoc', 1, plan)], 90);
      batch('gang', { gpus: 8, annotations: { 'mezzo.dev/gang-size': '2' } }, 6, 2);
      await trial.play([], 60);
      return ['guest', 'adhoc', 'gang'].map(tries).join(', ');
    },
  }),
  exactly({
    ...WITH_GUESTS,
    row: 55,
    situation: 'time 10: the only node fails every program after 5 s; a Job has 3 retries',
    right: '4 tries in 40 s',
    async see(trial) {
      const { batch, tries } = await setUpGpus(trial, 1);
      batch('guest', {}, 3);
      await trial.play([breaks('failsPrograms')], 40);
      return `${tries()} tries in 40 s`;
    },
  }),
  {
    ...WITH_GUESTS,
    row: 56,
    situation: 'time 11: one of four nodes rejects every Pod with GPUs; 40 Jobs without retries',
    right: 'at most 5 fail; its task stays, and one without GPUs starts',
    async measure(trial) {
      const { jobs, old, batch } = await rejectQueue(trial);
      const plain = batch('plain', { gpus: 0, podSpec: onHost(BROKEN) });
      await trial.play([]);
      const failed = jobs.filter(({ hasFailed }) => hasFailed).length;
      const running = old.running.length + plain.running.length;
      return {
        seen: `${failed} fail; ${running} tasks run there`,
        isRight: failed <= 5 && running === 2,
      };
    },
  },
  exactly({
    ...WITH_GUESTS,
    row: 57,
    situation: 'time 12: that node is repaired, and its pause ends; 14 of the Jobs fit',
    right: '14 run, no pause',
    async see(trial) {
      const { jobs, devices } = await rejectQueue(trial);
      await trial.play([REPAIR], 200);
      return `${jobs.flatMap(({ running }) => running).length} run, ${devices()}`;
    },
  }),
  exactly({
    ...WITH_GUESTS,
    row: 58,
    situation: "time 13: a team's program exits with 1 on both nodes, 12 times",
    right: '6 tries on each, no pause',
    async see(trial) {
      const { batch, tries, devices } = await setUpGpus(trial, 2);
      batch('bad', { runSeconds: 2, annotations: { 'sim.mezzo.dev/exit-code': '1' } }, 11);
      await trial.play([], 90);
      return `${tries()} tries on each, ${devices()}`;
    },
  }),
];
