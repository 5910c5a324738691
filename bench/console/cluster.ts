import { frameworkId, rolePath } from '../../common/model/ids.ts';
import type { Clock } from '../../common/ports/clock.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { ROLES, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../test/support/controllers.ts';
import type { FakeApiServer } from '../../test/support/fakeApiServer.ts';
import { ended, OperatorWorld, RUNNING, taskPod } from '../../test/support/operatorWorld.ts';

export interface ClusterSize {
  readonly agents: number;
  readonly tasks: number;
}

/** Number of instances per job. */
const INSTANCES = 100;
/** Number of jobs per role. */
const JOBS = 5;
const TASK_MB = 64;
const TEMPLATE = { image: 'app:1', resources: { cpus: '1', mem: `${TASK_MB}Mi` } };
/** Delay before an offer is declined. `REFUSE_MS` is the duration of the resulting filter. */
const ANSWER_MS = 500;
const REFUSE_MS = 5_000;

/**
 * An in-memory cluster that runs the operator's allocation loop. It is full of tasks and changes
 * constantly.
 */
export class BenchCluster {
  readonly operator: ControllersByHand;
  readonly #all: OperatorWorld;
  readonly #size: ClusterSize;
  #step = 0;
  #report = 0;

  constructor(clock: Clock, size: ClusterSize) {
    this.#all = new OperatorWorld(clock);
    this.operator = new ControllersByHand(this.#all, clock);
    this.#size = size;
    this.#fill();
    this.#declineOffers();
  }

  get api(): FakeApiServer {
    return this.#all.api;
  }

  #fill(): void {
    const { agents, tasks } = this.#size;
    const each = Math.ceil(tasks / agents);
    const node = { cpu: String(each), memory: `${each * TASK_MB}Mi`, pods: '110' };
    for (let at = 0; at < agents; at += 1) this.#all.node(`node-${at}`, node);
    for (let job = 0; job * INSTANCES < tasks; job += 1) {
      const role = roleOf(job);
      if (job % JOBS === 0) this.#all.make(ROLES, role.replace('/', '-'), { path: role });
      const spec = { role, instances: INSTANCES, template: TEMPLATE };
      this.#all.make(SERVICE_JOBS, `job-${job}`, spec);
    }
    for (let task = 0; task < tasks; task += 1) this.#start(task, 0);
  }

  /**
   * Registers a framework that declines every offer. The offers contain the resources freed by
   * ended tasks.
   */
  #declineOffers(): void {
    const { scheduling } = this.operator.set;
    const id = frameworkId('picky');
    scheduling.register(
      {
        id,
        roles: [rolePath('team-0/role-0')],
        suppressedRoles: [],
        capabilities: { revocable: false, gpu: false },
      },
      {
        onOffers: (offers) => {
          const ids = offers.map((offer) => offer.id);
          setTimeout(() => scheduling.decline(id, ids, REFUSE_MS), ANSWER_MS);
        },
        onRescind: () => undefined,
        onLaunchFailed: () => undefined,
      },
    );
  }

  /**
   * Makes one change. It takes four consecutive changes to end a task and replace it. The fourth
   * change also updates the job's status.
   */
  change(): void {
    const at = Math.floor(this.#step / 4);
    const task = (at * 7_919) % this.#size.tasks;
    const generation = Math.floor(at / this.#size.tasks);
    const name = nameOf(task, generation);
    switch (this.#step % 4) {
      case 0:
        this.#all.report(name, ended(1));
        break;
      case 1:
        this.#all.api.delete(PODS, { name, namespace: 'apps' }, { gracePeriodSeconds: 0 });
        break;
      case 2:
        this.#make(task, generation + 1);
        break;
      default:
        this.#all.report(nameOf(task, generation + 1), RUNNING);
        this.#writeStatus(task, at);
    }
    this.#step += 1;
    this.operator.set.loop.trigger();
  }

  /** Makes the next agent report the usage of its tasks. */
  report(): void {
    const agent = `node-${this.#report % this.#size.agents}`;
    this.#report += 1;
    const pods = this.#all.world.pods.byIndex('node', agent).map(({ metadata }, index) => ({
      uid: metadata.uid ?? '',
      cpuMillis: 100 + ((this.#report + index) % 800),
      memoryBytes: 2 ** 24 + this.#report,
    }));
    this.operator.usage.report(agent, pods);
  }

  #start(task: number, generation: number): void {
    this.#make(task, generation);
    this.#all.report(nameOf(task, generation), RUNNING);
  }

  #make(task: number, generation: number): void {
    const job = Math.floor(task / INSTANCES);
    this.#all.pod(
      taskPod({
        job: `job-${job}`,
        instance: task % INSTANCES,
        generation,
        role: roleOf(job),
        agent: `node-${task % this.#size.agents}`,
        metadata: { finalizers: [] },
      }),
    );
  }

  #writeStatus(task: number, count: number): void {
    const key = { name: `job-${Math.floor(task / INSTANCES)}`, namespace: 'apps' };
    const status = { counts: { desired: INSTANCES, running: INSTANCES, failed: count } };
    this.#all.api.patch(SERVICE_JOBS, key, 'merge', { status }, { subresource: 'status' });
  }
}

const roleOf = (job: number): string => {
  const role = Math.floor(job / JOBS);
  return `team-${role % 10}/role-${role}`;
};

const nameOf = (task: number, generation: number): string =>
  `job-${Math.floor(task / INSTANCES)}-${task % INSTANCES}-${generation}`;
