import { NODES } from '../../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS, QUOTAS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { nodeOf } from '../../support/operatorWorld.ts';
import type { Steps } from '../functionSteps.ts';
import { Cluster, isRunning, jobSpec } from '../loads/cluster.ts';
import type { StepCounter } from '../stepCounter.ts';

/** The guarantee of each team of a department. Each wants two CPUs, so the second team borrows. */
const GUARANTEES = [2, 1];
const WANTED = 2;
const SHARING = { reclaim: 'Guarantee', afterSeconds: 0, minRunSeconds: 0 };

export interface DepartmentRun {
  readonly started: number;
  /** The steps from the arrival of a node until the tasks of all teams run on it. */
  readonly steps: Steps;
}

/** The teams of each department reclaim from each other, and the departments do not. */
export async function runDepartments(count: number, counter: StepCounter): Promise<DepartmentRun> {
  const cluster = new Cluster({ cpusPerAgent: 0, teams: 0, agents: 0 });
  for (let index = 0; index < count; index += 1) {
    const path = `org/department-${index}`;
    cluster.make(ROLES, `department-${index}`, { path, sharing: SHARING });
    for (const [team, cpus] of GUARANTEES.entries()) {
      const [name, role] = [`team-${index}-${team}`, `${path}/team-${team}`];
      cluster.make(ROLES, name, { path: role });
      cluster.make(QUOTAS, name, { role, guarantees: { cpus: String(cpus) } });
      cluster.make(ADHOC_JOBS, name, { ...jobSpec(role, WANTED), tier: 'preemptible' });
    }
  }
  await cluster.startOperator();

  await counter.take();
  const cpu = String(count * GUARANTEES.length * WANTED);
  cluster.api.create(NODES, nodeOf('node', { cpu, memory: '64Gi', pods: '110' }));
  await cluster.clock.advance(3_000);
  const steps = await counter.take();
  return { started: cluster.pods().filter(isRunning).length, steps };
}
