// The part of npm run test:v2 that runs inside the VM, which has cgroup v2 and systemd.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { type Kubectl, kubectlFor } from '../../local-cluster/kubectl.ts';
import { CGROUP_DRIVERS, type CgroupDriver } from '../../local-cluster/nodes/systemdSlices.ts';
import { exec, tryExec } from '../../local-cluster/support/exec.ts';
import { clusterDir, REPOSITORY } from '../../local-cluster/support/paths.ts';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import { expectQuota } from './quota.ts';

const LOGS = '/mnt/share/logs';
const WAIT_OPTIONS = { timeoutMs: 15 * 60_000, pollMs: 10_000 };

const say = (text: string): void => void process.stdout.write(`${text}\n`);

interface Expected {
  readonly what: string;
  /** Arguments for `kubectl get`. */
  readonly get: string;
  /** If set, only this key under `status` in the YAML output is shown. */
  readonly part?: string;
  readonly says: RegExp;
}

/** The expected conditions, each with the kubectl query that shows it to a user. */
const EXPECTED: readonly Expected[] = [
  { what: 'the node is Ready', get: 'node mezzo-node-1', says: / Ready / },
  { what: 'a job is RUNNING', get: 'servicejob busy', says: / production +1 +1 / },
  {
    what: 'its use is in its role',
    get: 'mrole eng -o yaml',
    part: 'used',
    says: /cpus: .*[1-9]/,
  },
  {
    what: 'the agent lends what is not used',
    get: 'magent mezzo-node-1 -o yaml',
    part: 'revocable',
    says: /cpuMillis: [1-9]/,
  },
];

/**
 * Returns the lines of `status.<part>` as kubectl prints them, or an empty string if that key does
 * not exist yet.
 */
function partOfStatus(yaml: string, part: string): string {
  const lines = yaml.slice(yaml.search(/^status:$/m)).split('\n');
  const from = lines.indexOf(`  ${part}:`);
  const length = lines.slice(from + 1).findIndex((line) => !line.startsWith('   '));
  return from < 0 ? '' : ['status:', ...lines.slice(from, from + 1 + length)].join('\n');
}

async function expectAll(kubectl: Kubectl, driver: CgroupDriver): Promise<void> {
  for (const { what, get, part, says } of EXPECTED) {
    const words = ['get', ...get.split(' ')];
    const seen = async () => {
      const answer = await kubectl(words);
      const text = part === undefined ? answer.trimEnd() : partOfStatus(answer, part);
      if (says.test(text)) return text;
      throw new Error(`kubectl ${words.join(' ')} says ${text || `nothing of ${part}`}`);
    };
    const text = await waitFor(`${driver}: ${what}`, seen, WAIT_OPTIONS);
    say(`✓ ${driver}: ${what}\n$ kubectl ${words.join(' ')}\n${text}`);
  }
}

/** Checks which cgroup driver is in use, based on the path of the Pod's cgroup. */
async function expectDriver(kubectl: Kubectl, driver: CgroupDriver): Promise<void> {
  const uid = await kubectl([
    'get',
    'pod',
    '-l',
    'mezzo.dev/job=busy',
    '-o',
    'jsonpath={.items[0].metadata.uid}',
  ]);
  const name = driver === 'systemd' ? `*-pod${uid.replaceAll('-', '_')}.slice` : `pod${uid}`;
  const { stdout } = await tryExec('find', ['/sys/fs/cgroup', '-type', 'd', '-name', name]);
  if (stdout.trim() === '')
    throw new Error(`${driver}: no cgroup of this machine is called ${name}`);
  say(`✓ ${driver}: it made the cgroup of the Pod\n${stdout.trim()}`);
}

async function expectNothingLeft(driver: CgroupDriver): Promise<void> {
  const nothing = async () => {
    const cgroups = (await readdir('/sys/fs/cgroup')).filter((name) => name.startsWith('mezzo'));
    const all = ['list-units', '--all', '--plain', '--no-legend', '--type=slice,scope'];
    const units = await exec('systemctl', [...all, '*mezzo*', 'cri-containerd-*']);
    const left = [...cgroups, ...units.split('\n').filter(Boolean)];
    if (left.length === 0) return true;
    throw new Error(`npm run down left ${left.join(', ')}`);
  };
  // systemd unloads a unit only some time after stopping it.
  await waitFor(`${driver}: nothing left`, nothing, { timeoutMs: 30_000 });
  say(`✓ ${driver}: npm run down left no cgroup and no unit of systemd`);
}

async function run(script: string, ...args: readonly string[]): Promise<void> {
  say(`$ ${script} ${args.join(' ')}`);
  const path = join(REPOSITORY, 'local-cluster', script);
  const child = spawn(process.execPath, [...process.execArgv, path, ...args], { stdio: 'inherit' });
  const [code] = (await once(child, 'exit')) as [number | null];
  if (code !== 0) throw new Error(`${script} ended with code ${code}`);
}

async function tryOut(driver: CgroupDriver): Promise<void> {
  const flags = ['--detach', '--nodes=real:1', '--only=mezzo', `--cgroup-driver=${driver}`];
  await run('up.ts', ...flags, `--name=${driver}`);
  const kubectl = await kubectlFor(join(clusterDir(driver), 'kubeconfig'));
  await kubectl(['apply', '--validate=ignore', '-f', join(REPOSITORY, 'test', 'v2', 'work.yaml')]);
  await expectAll(kubectl, driver);
  await expectDriver(kubectl, driver);
  await expectQuota(kubectl, driver, say);
}

async function keepLogs(driver: CgroupDriver): Promise<void> {
  const to = join(LOGS, driver);
  await mkdir(to, { recursive: true });
  const copy = 'cd "$0" && find . -maxdepth 2 -name "*.log" -exec cp --parents "{}" "$1" ";"';
  await exec('sh', ['-c', copy, clusterDir(driver), to]);
}

let failed = 0;

async function succeeds(step: () => Promise<void>): Promise<boolean> {
  try {
    await step();
    return true;
  } catch (error) {
    failed++;
    say(`✗ ${errorMessage(error)}`);
    return false;
  }
}

for (const driver of CGROUP_DRIVERS) {
  say(`\n== cgroup driver ${driver}`);
  if (!(await succeeds(() => tryOut(driver)))) await succeeds(() => keepLogs(driver));
  const down = await succeeds(() => run('down.ts', `--name=${driver}`));
  if (down) await succeeds(() => expectNothingLeft(driver));
}
process.exit(failed);
