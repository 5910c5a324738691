import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { DebianDisk } from './debianDisk.ts';

export interface MachineRun {
  /** Folder for temporary files. It is removed after the run. */
  readonly scratch: string;
  /**
   * Folder that the VM can write to, mounted at `/mnt/share`. It is emptied before the run and kept
   * afterwards.
   */
  readonly share: string;
  /** Read-only mounts: path in the VM → folder on the host. */
  readonly shows: Readonly<Record<string, string>>;
  /** Bash command, run as root. */
  readonly command: string;
  readonly limitMs: number;
}

const MEMORY = '5G';

/** Quotes text as a single shell argument. */
export const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

function script({ shows, command }: MachineRun): string {
  const mounts = Object.entries(shows).map(
    ([at, from]) =>
      `mkdir -p ${quoted(at)} && mount -r -t hostfs none ${quoted(at)} -o ${quoted(from)} || exit 1`,
  );
  return [
    // This kernel has no nftables for IPv4.
    'update-alternatives --quiet --set iptables /usr/sbin/iptables-legacy',
    // The kubelet requires a CPU clock speed, which this kernel does not report.
    "{ cat /proc/cpuinfo; printf 'cpu MHz : 2000.000\\n'; } > /run/cpuinfo",
    'mount --bind /run/cpuinfo /proc/cpuinfo',
    ...mounts,
    command,
  ].join('\n');
}

/**
 * Boots a VM, runs a command in it and powers it off. Resolves to the command's exit code, or to
 * undefined if the VM was killed at the time limit. The VM's console is copied to this process's
 * output.
 *
 * Leaves nothing running, however this process exits: the VM is a process tree that dies with it,
 * and its disk is a file.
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
      // Copy-on-write: changes to the disk go to a file that belongs to this run.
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

/**
 * Command prefix that runs a command in its own PID namespace. All of the command's processes then
 * die with this process, even after kill -9.
 */
const TETHER = 'setpriv --pdeathsig KILL -- unshare --pid --fork --kill-child=KILL --'.split(' ');

/**
 * Returns a command prefix that pins a command to one CPU. Each system call in the VM switches
 * between two host processes and back. If they ran on different CPUs, every switch would have to
 * wake the other CPU.
 */
async function onOneProcessor(): Promise<readonly string[]> {
  const status = await readFile('/proc/self/status', 'utf8');
  const last = /^Cpus_allowed_list:.*?(\d+)$/m.exec(status)?.[1] ?? '0';
  return ['taskset', '--cpu-list', last];
}

/**
 * The kernel prints this message after all files are flushed. The kernel's process does not always
 * exit afterwards.
 */
const HALT_MESSAGE = 'reboot: System halted';

/** Boots the VM and resolves when it has powered off. Kills the VM at the time limit. */
async function boot(run: MachineRun, kernel: string, words: readonly string[]): Promise<void> {
  const console = ['con=null', 'con0=fd:0,fd:1', 'systemd.show_status=0', 'selinux=0', 'quiet'];
  const args = [...words, 'root=/dev/ubda', 'rw', `mem=${MEMORY}`, ...console];
  const [command = '', ...rest] = [...TETHER, ...(await onOneProcessor()), kernel, ...args];
  // Use a pipe. The VM would switch a terminal to raw mode, and would leave it that way if killed.
  const child = spawn(command, rest, { stdio: ['ignore', 'pipe', 'inherit'] });
  const end = () => child.kill('SIGKILL');
  createInterface({ input: child.stdout }).on('line', (line) => {
    process.stdout.write(`${line}\n`);
    if (line.includes(HALT_MESSAGE)) end();
  });
  const limit = setTimeout(end, run.limitMs);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, end);
  await once(child, 'close').finally(() => clearTimeout(limit));
}
