import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Call } from '../command.ts';
import { explain } from '../kubectl.ts';
import type { KubeObject } from '../objects.ts';
import { homeOf } from '../operator/askOperator.ts';

/** Environment variable that holds the location of a Pod's journal. */
export const OWN = 'MEZZO_JOURNAL';
/** Argument that selects standard input or output as the source or target of a copy. */
export const LINES = '-';

export interface JournalPod extends KubeObject {
  readonly spec: {
    readonly containers: readonly {
      readonly name: string;
      readonly env?: readonly { readonly name: string }[];
    }[];
  };
  readonly status?: { readonly phase?: string };
}

interface JournalHost {
  readonly pod: string;
  readonly container: string;
}

/**
 * Finds a container that can access the shared journal. It is either in the journal Pod, or in an
 * operator Pod that is connected to the journal database.
 */
export function findJournalHost(pods: readonly JournalPod[]): JournalHost | undefined {
  const running = pods.filter(
    ({ metadata, status }) =>
      metadata.deletionTimestamp === undefined && status?.phase === 'Running',
  );
  const hosts = running.flatMap(({ metadata, spec }) =>
    spec.containers
      .filter(({ env = [] }) => env.some(({ name }) => name === OWN))
      .map(({ name }) => ({ pod: metadata.name, container: name })),
  );
  return hosts[0];
}

const PODS = '--selector=app.kubernetes.io/component in (journal, operator)';
const NO_HOST =
  'no shared journal found; set the chart value journal.store.enabled or journal.secret. ' +
  'To back up a local journal file, run: mezzo journal copy FILE saved.jsonl.gz';

/**
 * Runs `journal copy` in the Pod that has the journal. Meanwhile `carry` streams the lines to or
 * from this machine. Resolves with the program's stderr. Rejects with the program's error message,
 * or with any error from `carry`.
 */
export async function copyThere(
  call: Call,
  [from, to]: readonly [from: string, to: string],
  carry: (program: ChildProcessWithoutNullStreams) => Promise<void>,
): Promise<string> {
  const home = homeOf(call);
  const host = findJournalHost(await home.list<JournalPod>('pods', PODS));
  if (host === undefined) throw new Error(NO_HOST);
  const flags = [`--container=${host.container}`, ...(from === LINES ? ['--stdin'] : [])];
  const words = ['node', '/app/operator.mjs', 'journal', 'copy', from, to];
  const args = [...home.argsOf('exec', host.pod, ...flags), '--', ...words];
  const program = spawn('kubectl', args);
  // Wait for both. If the program fails, the transfer fails too, and the program's message gives
  // the real reason.
  const [said, carried] = await Promise.allSettled([stderrOf(program), carry(program)]);
  // A failed write on this machine closes the pipe, which kills kubectl.
  if (carried.status === 'rejected' && program.signalCode === 'SIGPIPE')
    throw carried.reason as Error;
  if (said.status === 'rejected') throw said.reason as Error;
  if (carried.status === 'rejected') throw carried.reason as Error;
  return said.value;
}

async function stderrOf(program: ChildProcessWithoutNullStreams): Promise<string> {
  let said = '';
  program.stderr.on('data', (data: Buffer) => {
    said += data.toString();
  });
  await once(program, 'close').catch((error: unknown) => {
    throw new Error(explain(error), { cause: error });
  });
  if (program.exitCode === 0) return said.trim();
  // A killed program prints no message of its own.
  const own = said.replace(/^command terminated with exit code .*/m, '').trim();
  const code = `kubectl exec ended with ${program.signalCode ?? `exit code ${program.exitCode}`}`;
  throw new Error(explain({ stderr: own || said || code }));
}
