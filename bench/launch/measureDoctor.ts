import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Agent } from 'node:https';
import { delimiter, dirname, join } from 'node:path';
import { ROLES, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { adminAccess } from '../../local-cluster/apiProbe.ts';
import { ensureAssets } from '../../local-cluster/assets/ensure.ts';
import { tryExec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import {
  NAMESPACE,
  OperatorCluster,
  template,
} from '../../test/integration/operator/operatorCluster.ts';
import { checkOut } from '../full/bundles.ts';
import { report } from '../harness.ts';
import { median, round } from '../statistics.ts';
import { countOf, firstPending } from './benchPods.ts';
import { childrenCpuMs } from './cpuClock.ts';
import { MAX_RESTS_AT_FIRST } from './legs.ts';
import { urgentWrites } from './measureJob.ts';
import { requestsWhenIdle } from './operatorRequests.ts';
import { QUIET_NODES } from './quietNodes.ts';
import { startBundledOperator } from './taskLegs.ts';
import { until, untilNone } from './until.ts';

const ROUNDS = 3;
const PODS_PER_JOB = 20;
/** The kinds that make up nearly all bytes of what the command reads. */
const KINDS = [
  'pods,namespaces,customresourcedefinitions',
  'roles.rbac.authorization.k8s.io,rolebindings,clusterroles,clusterrolebindings',
  'agents.mezzo.dev,servicejobs.mezzo.dev',
].join();

interface Setup {
  readonly nodes: number;
  readonly tasks: number;
  readonly beside?: string | undefined;
}

type Command = readonly [program: string, ...args: string[]];

const doctorIn = (tree: string): Command => [
  process.execPath,
  join(tree, 'cli/mezzo.mjs'),
  'doctor',
  '--output=json',
];

/** Times `mezzo doctor` in turns with `kubectl get` of the same objects, and with another commit. */
export async function measureDoctor({ nodes, tasks, beside }: Setup) {
  report(`doctor: starts a cluster with ${nodes} nodes and ${tasks} Pods`);
  const { kubectl } = await ensureAssets(['kubectl']);
  const options = { chart: true, fakeNodes: nodes, relaysWatches: true, ...QUIET_NODES };
  const all = await OperatorCluster.start(options);
  try {
    const { dir, kubeconfigPath: KUBECONFIG } = all.cluster;
    const PATH = `${dirname(kubectl)}${delimiter}${process.env['PATH']}`;
    const env = { ...process.env, PATH, KUBECONFIG, MEZZO_CACHE: join(dir, 'cache') };
    const doctors = [REPOSITORY, ...(beside ? [await checkOut(dir, beside)] : [])].map(doctorIn);
    await fill(all, tasks);
    const findings = [];
    for (const command of doctors) findings.push(await findingsOf(command, env));
    const get: Command = [kubectl, 'get', KINDS, '--all-namespaces', '--output=json'];
    const [plain, today, old] = await timeInTurns([get, ...doctors], env);
    const ratioTo = (other: typeof today) => today && other && round(today.seconds / other.seconds);
    return {
      ...today,
      kubectl: plain,
      ratioKubectl: ratioTo(plain),
      beside: old && { ...old, hasSameFindings: findings[0] === findings[1] },
      ratioBeside: ratioTo(old),
    };
  } finally {
    await all.stop();
  }
}

async function fill(all: OperatorCluster, tasks: number): Promise<void> {
  const connection = { access: adminAccess(all.cluster), agent: new Agent({ keepAlive: true }) };
  await all.make(ROLES, 'web', { path: 'web' });
  const { metricsUrl } = await startBundledOperator(all, ['--lease-seconds=60']);
  const small = template('10m', { resources: { cpus: '10m', mem: '16Mi' } });
  for (let made = 0; made < tasks; made += PODS_PER_JOB) {
    const instances = Math.min(PODS_PER_JOB, tasks - made);
    await all.make(SERVICE_JOBS, `job-${made}`, { role: 'web', instances, template: small });
  }
  await until('doctor: created', tasks, () => countOf(connection, NAMESPACE));
  await untilNone('doctor: running', () => firstPending(connection, NAMESPACE));
  await requestsWhenIdle(metricsUrl, MAX_RESTS_AT_FIRST, urgentWrites);
  connection.agent.destroy();
}

/** Errors: the command has failed or skipped a check, so that its time would mean nothing. */
async function findingsOf([program, ...args]: Command, env: NodeJS.ProcessEnv): Promise<string> {
  const { stdout, stderr } = await tryExec(program, args, { env });
  if (stdout === '') throw new Error(`mezzo doctor has failed: ${stderr}`);
  const { findings, unchecked } = JSON.parse(stdout) as { findings: object; unchecked: object[] };
  if (unchecked.length > 0)
    throw new Error(`mezzo doctor has skipped checks: ${JSON.stringify(unchecked)}`);
  return JSON.stringify(findings);
}

/** Returns the medians of each command. */
async function timeInTurns(commands: readonly Command[], env: NodeJS.ProcessEnv) {
  const runs = commands.map((command) => ({ command, ms: [] as number[], cpuMs: [] as number[] }));
  for (let turn = 0; turn < ROUNDS; turn += 1)
    for (const { command, ms, cpuMs } of runs) {
      const [program, ...args] = command;
      const [startMs, cpuBefore] = [performance.now(), childrenCpuMs()];
      await once(spawn(program, args, { env, stdio: ['ignore', 'ignore', 'inherit'] }), 'exit');
      ms.push(performance.now() - startMs);
      cpuMs.push(childrenCpuMs() - cpuBefore);
    }
  return runs.map(({ ms, cpuMs }) => ({
    seconds: round(median(ms) / 1_000),
    cpuSeconds: round(median(cpuMs) / 1_000),
  }));
}
