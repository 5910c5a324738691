import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  AGENTS,
  API_VERSION,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import { templateHashOf } from '../../../operator/src/jobs/shared/revision.ts';
import type { Operator } from '../../../operator/src/manager/operator.ts';
import { MEZZO_KINDS } from '../../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../../support/fakeApiServer.ts';
import { FakeClock, SIMULATION_START_MS } from '../../support/fakeClock.ts';
import { nodeOf, RUNNING, SHOP_OWNER, taskPod } from '../../support/operatorWorld.ts';
import { pretendKubelet } from '../../support/pretendKubelet.ts';
import { pretendScheduler } from '../../support/pretendScheduler.ts';
import { startOperatorIn } from '../../support/testOperator.ts';

export const AGENT_COUNT = 40;
/** Pods with such a grace period use all of it to stop. */
export const LONG_GRACE_SECONDS = 3_600;
/** The seeded tasks have run for a day, so that a failure causes no back-off. */
const START_MS = SIMULATION_START_MS + 86_400_000;
/** After this time a new leader has written its statuses. */
const SETTLE_MS = 6_000;

export const teamOf = (index: number): string => `team-${index}`;
export const isRunning = ({ metadata, status }: Pod): boolean =>
  status?.phase === 'Running' && metadata.deletionTimestamp === undefined;

export const jobSpec = (role: string, instances: number, cpus = 1) => ({
  role,
  instances,
  tier: 'production',
  template: { image: 'app:1', resources: { cpus: String(cpus), mem: '64Mi' } },
});

interface ClusterSize {
  readonly cpusPerAgent: number;
  readonly teams: number;
  readonly agents?: number;
}

/** Agents and teams on an in-memory API server, with kubelets and kube-scheduler. */
export class Cluster {
  readonly clock = new FakeClock({ startMs: START_MS });
  readonly api = new FakeApiServer({ clock: this.clock, kinds: MEZZO_KINDS });
  #seededTasks = 0;

  /** Each team has a Role, and a Quota whose limit it does not reach. */
  constructor({ cpusPerAgent, teams, agents = AGENT_COUNT }: ClusterSize) {
    const { api } = this;
    const stopMsOf = ({ metadata }: Pod) =>
      metadata.deletionGracePeriodSeconds === LONG_GRACE_SECONDS
        ? LONG_GRACE_SECONDS * 1000
        : undefined;
    pretendKubelet({ api, startMs: 200, stopMsOf });
    pretendScheduler({ api });
    const allocatable = { cpu: String(cpusPerAgent), memory: '64Gi', pods: '110' };
    for (let index = 0; index < agents; index += 1) {
      api.create(NODES, nodeOf(`node-${index}`, allocatable));
      this.make(AGENTS, `node-${index}`, {});
    }
    for (let index = 0; index < teams; index += 1) this.addRole(teamOf(index), 400);
  }

  make(ref: ResourceRef, name: string, spec: object): KubeObject {
    const metadata = { name, ...(ref.namespaced && { namespace: 'apps' }) };
    const object = { apiVersion: API_VERSION, kind: ref.kind, metadata, spec };
    return this.api.create(ref, object);
  }

  addRole(role: string, limitCpus: number): void {
    this.make(ROLES, role, { path: role });
    this.make(QUOTAS, role, { role, limits: { cpus: String(limitCpus) } });
  }

  /**
   * Stores ServiceJobs, one for each of the first teams, and their running tasks of one CPU. To
   * let the operator launch those would take longer than the load. Returns the Pods by instance,
   * so that neighbours belong to different jobs.
   */
  seedJobs(prefix: string, jobs: number, instances: number): readonly Pod[] {
    const shapes = Array.from({ length: jobs }, (_, index) => {
      const [job, role] = [`${prefix}-${index}`, teamOf(index)];
      const made = this.make(SERVICE_JOBS, job, jobSpec(role, instances)) as ServiceJobObject;
      const { uid = '' } = made.metadata;
      const metadata = { ownerReferences: [{ ...SHOP_OWNER, name: job, uid, controller: true }] };
      return { job, jobUid: uid, role, tier: 'production', hash: templateHashOf(made), metadata };
    });
    return Array.from({ length: instances }).flatMap((_, instance) =>
      shapes.map((shape) => {
        const agent = `node-${this.#seededTasks++ % AGENT_COUNT}`;
        const pod = taskPod({ ...shape, instance, agent, status: RUNNING });
        return this.api.restore(PODS, pod) as Pod;
      }),
    );
  }

  pods(): readonly Pod[] {
    return [...this.api.all(PODS)] as Pod[];
  }

  /** Starts the operator without the recounts, and lets it finish its start. */
  async startOperator(): Promise<Operator> {
    const operator = await startOperatorIn(this.api, this.clock, {
      recounts: false,
      config: { expectsReports: false, frameworks: { recoveryGraceMs: 0, reconcileQuietMs: 0 } },
    });
    await this.clock.advance(SETTLE_MS);
    return operator;
  }
}
