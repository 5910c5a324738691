import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  AGENTS,
  API_VERSION,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { templateHashOf } from '../../operator/src/jobs/shared/revision.ts';
import type { FakeApiServer } from '../../test/support/fakeApiServer.ts';
import { nodeOf, RUNNING, SHOP_OWNER, taskPod } from '../../test/support/operatorWorld.ts';

export interface FullClusterSize {
  readonly agents: number;
  readonly tasksPerAgent: number;
  /** Number of production instances that wait and can never start. */
  readonly hopeless: number;
}

const TASK_CPUS = 1.5;
/** Every agent has this much free, so that the allocator has something to offer. */
const FREE_CPUS = 1;
const RUNNING_PER_JOB = 100;
const HOPELESS_PER_JOB = 10;
const PREEMPTIBLE_SHARE = 0.4;
const TEAMS = 10;
/** Roles whose limit is used up by their running production job. */
const LIMITED_ROLES = ['limited-0', 'limited-1'];

/** A task of this size needs one victim. */
export const PREEMPTOR_CPUS = FREE_CPUS + TASK_CPUS;

export const teamOf = (index: number): string => `team-${index % TEAMS}`;
export const agentName = (index: number): string => `node-${index}`;

/** Fills the server with agents, roles, running jobs and hopeless jobs. */
export function fillCluster(api: FakeApiServer, size: FullClusterSize): void {
  const { agents, tasksPerAgent, hopeless } = size;
  const cpus = tasksPerAgent * TASK_CPUS + FREE_CPUS;
  const allocatable = { cpu: String(cpus), memory: `${tasksPerAgent * 4}Gi`, pods: '110' };
  for (let at = 0; at < agents; at += 1) {
    api.create(NODES, nodeOf(agentName(at), allocatable));
    make(api, AGENTS, agentName(at), {});
  }
  const teams = Array.from({ length: TEAMS }, (_, index) => teamOf(index));
  for (const path of [...teams, ...LIMITED_ROLES, 'assured']) make(api, ROLES, path, { path });
  for (const role of LIMITED_ROLES)
    make(api, QUOTAS, role, { role, limits: { cpus: String(RUNNING_PER_JOB * TASK_CPUS) } });
  make(api, QUOTAS, 'assured', { role: 'assured', guarantees: { cpus: String(agents / 10) } });
  startTasks(api, size);
  const kinds = [
    // Larger than every agent.
    (job: number) => jobSpec(teamOf(job), cpus + 1),
    // Its role is at its limit.
    (job: number) => jobSpec(LIMITED_ROLES[(job >> 2) % 2] ?? '', PREEMPTOR_CPUS),
    // No agent matches.
    (job: number) => ({
      ...jobSpec(teamOf(job), PREEMPTOR_CPUS),
      constraints: [{ attribute: 'zone', operator: 'In', values: [`nowhere-${job}`] }],
    }),
    // The victims of an agent are not enough.
    (job: number) => jobSpec(teamOf(job), cpus - job / 1000),
  ];
  for (let job = 0; job * HOPELESS_PER_JOB < hopeless; job += 1) {
    const instances = Math.min(HOPELESS_PER_JOB, hopeless - job * HOPELESS_PER_JOB);
    make(api, SERVICE_JOBS, `hopeless-${job}`, { ...kinds[job % kinds.length]?.(job), instances });
  }
}

function startTasks(api: FakeApiServer, { agents, tasksPerAgent }: FullClusterSize): void {
  const tasks = agents * tasksPerAgent;
  const jobs = Math.ceil(tasks / RUNNING_PER_JOB);
  for (let index = 0; index < jobs; index += 1) {
    const first = index * RUNNING_PER_JOB;
    const instances = Math.min(RUNNING_PER_JOB, tasks - first);
    const role = LIMITED_ROLES[jobs - 1 - index] ?? teamOf(index);
    const tier = first < tasks * PREEMPTIBLE_SHARE ? 'preemptible' : 'production';
    const job = `running-${index}`;
    const spec = { ...jobSpec(role, TASK_CPUS), tier, instances };
    const made = make(api, SERVICE_JOBS, job, spec) as ServiceJobObject;
    const { uid: jobUid = '' } = made.metadata;
    const shape = { job, jobUid, role, tier, hash: templateHashOf(made), cpus: String(TASK_CPUS) };
    const metadata = {
      ownerReferences: [{ ...SHOP_OWNER, name: job, uid: jobUid, controller: true }],
    };
    for (let instance = 0; instance < instances; instance += 1) {
      const agent = agentName((first + instance) % agents);
      const pod: Pod = taskPod({ ...shape, instance, agent, metadata, status: RUNNING });
      api.restore(PODS, pod);
    }
  }
}

export const jobSpec = (role: string, cpus: number) => ({
  role,
  tier: 'production',
  template: { image: 'app:1', resources: { cpus: `${Math.round(cpus * 1000)}m`, mem: '64Mi' } },
});

export function make(api: FakeApiServer, ref: ResourceRef, name: string, spec: object): KubeObject {
  const metadata = { name, ...(ref.namespaced ? { namespace: 'apps' } : {}) };
  const object = { apiVersion: API_VERSION, kind: ref.kind, metadata, spec };
  return api.create(ref, object);
}
