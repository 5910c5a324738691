import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { DebianDisk } from './debianDisk.ts';

export interface MachineRun {
  /** Folder for what only the run needs; removed afterwards. */
  readonly scratch: string;
  /** Folder that the machine can write to, there `/mnt/share`; emptied first, kept afterwards. */
  readonly share: string;
  /** Path there → folder of this machine, which cannot be written to from there. */
  readonly shows: Readonly<Record<string, string>>;
  /** Bash, run as root. */
  readonly command: string;
  readonly limitMs: number;
}

const MEMORY = '5G';

/** A word for a shell. */
export const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

function script({ shows, command }: MachineRun): string {
  const mounts = Object.entries(shows).map(
    ([at, from]) =>
      `mkdir -p ${quoted(at)} && mount -r -t hostfs none ${quoted(at)} -o ${quoted(from)} || exit 1`,
  );
  return [
    // This kernel has no nftables for IPv4.
    'update-alternatives --quiet --set iptables /usr/sbin/iptables-legacy',
    // The kubelet wants a clock speed, which this kernel does not report.
    "{ cat /proc/cpuinfo; printf 'cpu MHz : 2000.000\\n'; } > /run/cpuinfo",
    'mount --bind /run/cpuinfo /proc/cpuinfo',
    ...mounts,
    command,
  ].join('\n');
}

/**
 * Boots a machine of its own beside this one's kernel, runs a command on it and switches it off. Resolves to the exit
 * code, or to undefined when it had to be ended at the limit. Its console is written to ours.
 *
 * Leaves nothing running, however we end: the machine is a process tree that dies with us, and its disk a file.
 */
export async function runOnSmallMachine(
  { kernel, disk }: DebianDisk,
  run: MachineRun,
): Promise<number | undefined> {
  const { scratch, share } = run;
  for (const dir of [scratch, share]) {
    await rm(dir, { recursive: true, force: true });
    await mkdir(dir, { recursive: true });
  }
  await writeFile(join(share, 'command.sh'), script(run));
  try {
    await boot(run, kernel, [
      // Only what differs from the disk is written, to a file of this run.
      `ubd0=${join(scratch, 'changes')},${disk}`,
      `mezzo.share=${share}`,
      `uml_dir=${scratch}`,
    ]);
    const code = await readFile(join(share, 'exit-code'), 'utf8').catch(() => undefined);
    return code === undefined ? undefined : Number(code);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

/** Words that give a command a process tree of its own, all of which dies with us, even by kill -9. */
const TETHER = 'setpriv --pdeathsig KILL -- unshare --pid --fork --kill-child=KILL --'.split(' ');

/**
 * Words that keep a command on one processor. Each system call on the machine goes from one of its processes to another and
 * back; between two processors every such step has to wake the other one.
 */
async function onOneProcessor(): Promise<readonly string[]> {
  const status = await readFile('/proc/self/status', 'utf8');
  const last = /^Cpus_allowed_list:.*?(\d+)$/m.exec(status)?.[1] ?? '0';
  return ['taskset', '--cpu-list', last];
}

/** The kernel says this when all files are written; it does not always end by itself afterwards. */
const LAST_WORDS = 'reboot: System halted';

/** Resolves when the machine is off; at the limit it is ended. */
async function boot(run: MachineRun, kernel: string, words: readonly string[]): Promise<void> {
  const console = ['con=null', 'con0=fd:0,fd:1', 'systemd.show_status=0', 'selinux=0', 'quiet'];
  const args = [...words, 'root=/dev/ubda', 'rw', `mem=${MEMORY}`, ...console];
  const [command = '', ...rest] = [...TETHER, ...(await onOneProcessor()), kernel, ...args];
  // By a pipe: a terminal would be set to raw, and stay so when the machine is ended.
  const child = spawn(command, rest, { stdio: ['ignore', 'pipe', 'inherit'] });
  const end = () => child.kill('SIGKILL');
  createInterface({ input: child.stdout }).on('line', (line) => {
    process.stdout.write(`${line}\n`);
    if (line.includes(LAST_WORDS)) end();
  });
  const limit = setTimeout(end, run.limitMs);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, end);
  await once(child, 'close').finally(() => clearTimeout(limit));
}
