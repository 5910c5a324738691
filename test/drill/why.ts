import {
  MAINTENANCE_WINDOWS,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
} from '../../common/schema/mezzoKinds.ts';
import {
  eventually,
  NAMESPACE,
  OperatorCluster,
  template,
} from '../integration/operator/operatorCluster.ts';
import { runMezzo } from '../support/mezzoCommand.ts';
import type { Drill } from './drill.ts';
import { judgeReason, lineWith } from './reasons.ts';

const PATIENCE_MS = 5 * 60_000;
const ROLE = 'web';
const SMALL_ROLE = 'small';
/** Two nodes of 2 CPUs each. */
const NODES = ['mezzo-fake-1', 'mezzo-fake-2'];

interface Case {
  readonly why: string;
  /** Pattern that the explanation must match. */
  readonly cause: RegExp;
  readonly spec: object;
  readonly prepare?: (all: OperatorCluster) => Promise<unknown>;
  readonly tidy?: (all: OperatorCluster) => Promise<unknown>;
}

const CASES: readonly Case[] = [
  {
    why: 'too big for any agent',
    cause: /no agent has 64 cpus even when empty/,
    spec: { template: template('64') },
  },
  {
    why: 'over its quota',
    cause: /role small is at its limit: cpus limit 1, /,
    spec: { role: SMALL_ROLE, instances: 2, template: template('600m') },
  },
  {
    why: 'blocked by a constraint',
    cause: /2 agents break the constraint on hostname/,
    spec: {
      template: template('1'),
      constraints: [{ attribute: 'hostname', operator: 'In', values: ['elsewhere'] }],
    },
  },
  {
    why: 'held by maintenance',
    cause: /2 agents are in a maintenance window/,
    spec: { template: template('1') },
    prepare: (all) =>
      all.make(MAINTENANCE_WINDOWS, 'repair', {
        agents: NODES,
        start: new Date(Date.now() - 60_000).toISOString(),
        durationSeconds: 86_400,
        mode: 'Freeze',
      }),
    tidy: (all) => all.remove(MAINTENANCE_WINDOWS, 'repair'),
  },
  {
    why: 'waits for preemption',
    cause: /1 task is being stopped to make room on mezzo-fake-\d/,
    spec: { tier: 'production', template: template('2') },
    prepare: fillWithSlowTasks,
  },
];

export const why: Drill = {
  judges: `${CASES.length} jobs wait, each for another reason: \`mezzo job why\` says it in one sentence, the same as \`kubectl describe\``,
  async run(say) {
    const all = await OperatorCluster.start({ fakeNodes: NODES.length });
    try {
      for (const path of [ROLE, SMALL_ROLE]) await all.make(ROLES, path, { path });
      await all.make(QUOTAS, SMALL_ROLE, { role: SMALL_ROLE, limits: { cpus: '1' } });
      await all.startOperator();
      const findings = [];
      for (const testCase of CASES) {
        const said = await ask(all, testCase);
        say(`a job ${testCase.why}\n  mezzo job why        ${said.mezzo}`);
        say(`  kubectl describe sj  ${lineWith(said.mezzo, said.kubectl)}`);
        findings.push(judgeReason(testCase, said));
      }
      return findings;
    } finally {
      await all.stop();
    }
  },
};

/** Returns the output of both commands for a pending job. */
async function ask(
  all: OperatorCluster,
  { why: name, cause, spec, prepare, tidy }: Case,
): Promise<{ readonly mezzo: string; readonly kubectl: string }> {
  const job = name.replaceAll(' ', '-');
  await prepare?.(all);
  await all.make(SERVICE_JOBS, job, { role: ROLE, ...spec });
  const isNamed = async (): Promise<true | undefined> => {
    const waits = { type: 'Ready', reason: 'InstancesPending' };
    const { message } = await all.condition(SERVICE_JOBS, job, waits);
    if (cause.test(message)) return true;
    throw new Error(message);
  };
  // On timeout, continue and check whatever explanation the job has.
  await eventually(`${job} to say why`, isNamed, PATIENCE_MS).catch(() => undefined);
  const where = ['--namespace', NAMESPACE];
  const mezzo = await runMezzo(all.cluster.kubeconfigPath, ['job', 'why', job, ...where]);
  const kubectl = await all.cluster.kubectl(['describe', 'sj', job, ...where]);
  await all.remove(SERVICE_JOBS, job);
  await tidy?.(all);
  // The place in the queue is a line of its own, which kubectl shows as a field.
  return { mezzo: mezzo.trimEnd().replace(/\n.* in the queue of its role$/, ''), kubectl };
}

/** Fills both nodes with tasks that take a long time to stop. */
async function fillWithSlowTasks(all: OperatorCluster): Promise<void> {
  const slow = template('2', { killGraceSeconds: 3_600 });
  const spec = { role: ROLE, tier: 'preemptible', instances: NODES.length, template: slow };
  await all.make(SERVICE_JOBS, 'slow', spec);
  await eventually(
    'the slow tasks to run',
    async () => ((await all.runningOf('slow')).length === NODES.length ? true : undefined),
    PATIENCE_MS,
  );
  const pods = ['pods', '--namespace', NAMESPACE, '--selector=mezzo.dev/job=slow'];
  await all.cluster.kubectl(['annotate', ...pods, 'mezzo.dev/fake-stop=1h']);
}
