import { afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { freePorts } from '../../../local-cluster/support/freePorts.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import { executorViewOf } from '../../../operator/src/mesos/frameworks/executor/executorRecord.ts';
import { ForeignProgram } from '../../support/foreignProgram.ts';
import { hasKubernetes } from '../../support/kubernetesVersion.ts';
import { MesosFrameworkClient } from '../../support/mesosFrameworkClient.ts';
import { type FrameworkPod, type HostMezzo, UNTIL_STOPPED } from './hostMezzo.ts';

/**
 * Unmodified third-party frameworks: mesos-go uses protobuf (or JSON on request), and npm
 * mesos-framework uses JSON.
 */

const MINUTE = 60_000;
const TASKS = 6;
const EXAMPLES = 20;

let mezzo: HostMezzo;
let binaries: Record<'msh' | 'example-scheduler' | 'example-executor', string>;
const programs: ForeignProgram[] = [];
let npm: MesosFrameworkClient | undefined;
/** Every Pod seen so far, keyed by task id. */
const pods = new Map<string, Set<string>>();

async function taskPods(): Promise<readonly FrameworkPod[]> {
  const items = await mezzo.frameworkPods();
  for (const { metadata } of items) {
    const { annotations, name } = metadata;
    const id = annotations['mezzo.dev/task-id'] ?? annotations['mezzo.dev/executor-id'] ?? name;
    pods.set(id, (pods.get(id) ?? new Set()).add(metadata.uid));
  }
  return items;
}
/**
 * Waits for a condition, recording the Pods at each attempt. The timeout error includes the
 * frameworks' last output.
 */
async function until(
  what: string,
  check: () => Promise<boolean> | boolean,
  timeoutMs = MINUTE,
): Promise<void> {
  const isSo = async (): Promise<true | undefined> => {
    await taskPods();
    return (await check()) ? true : undefined;
  };
  try {
    await waitFor(what, isSo, { timeoutMs });
  } catch (cause) {
    const said = programs.flatMap(({ lines }) => lines.slice(-40));
    throw new Error([String(cause), ...said].join('\n'), { cause });
  }
}
const started = (program: ForeignProgram): ForeignProgram => {
  programs.push(program);
  return program;
};

const runMsh = (...words: readonly string[]): ForeignProgram => {
  const master = new URL(mezzo.operator.schedulerUrl).host;
  return started(new ForeignProgram(binaries.msh, ['-master', master, ...words]));
};
/**
 * Runs mesos-go's example scheduler, which serves its own custom executor. That executor
 * immediately reports each task as RUNNING and then FINISHED.
 */
async function runExampleScheduler(codec: string): Promise<ForeignProgram> {
  const [metricsPort] = await freePorts(1);
  const flags = {
    url: `${mezzo.operator.schedulerUrl}/api/v1/scheduler`,
    codec,
    executor: binaries['example-executor'],
    'server.address': mezzo.hostAddress,
    'metrics.port': metricsPort,
    tasks: EXAMPLES,
    cpu: 0.3,
    memory: 16,
    'exec.cpu': 0.1,
    failoverTimeout: '5m',
  };
  const words = Object.entries(flags).map(([name, value]) => `-${name}=${value}`);
  return started(new ForeignProgram(binaries['example-scheduler'], [...words, '-verbose']));
}

/** Returns the tasks in the ACCEPT calls that example-scheduler failed to send. */
function notLaunched(lines: readonly string[]): readonly string[] {
  const lost: string[] = [];
  let meant: string[] = [];
  for (const line of lines) {
    const [, id] = /launching task (\d+) using offer/.exec(line) ?? [];
    if (id !== undefined) meant.push(id);
    else if (line.includes('received offer id')) meant = [];
    else if (line.includes('failed to launch tasks')) lost.push(...meant.splice(0));
  }
  return lost;
}

/**
 * Returns the custom executors' tasks that are already stored on their Pods, and so will be known
 * to the next operator.
 */
const storedTasks = (all: readonly FrameworkPod[]): ReadonlySet<string> =>
  new Set(all.flatMap((pod) => [...(executorViewOf(pod)?.tasks.keys() ?? [])]));

const finishedBy = (program: ForeignProgram): readonly string[] =>
  program.matches(/Task (\d+) is in state TASK_FINISHED/);
const hasBegun = (program: ForeignProgram): boolean => finishedBy(program).length >= 5;

const statesOf = (program: ForeignProgram): readonly string[] =>
  program.matches(/status update from agent .*: (TASK_\w+)$/);

export function mesosGoSuite(shared: HostMezzo): void {
  mezzo = shared;
  describe('third-party frameworks on a real kubelet', suite);
}

function suite(): void {
  beforeAll(async () => {
    binaries = await ensureAssets(['msh', 'example-scheduler', 'example-executor']);
  });

  afterEach(async () => {
    for (const program of programs.splice(0)) await program.stop();
    await npm?.stop();
    await mezzo.cluster.kubectl(['delete', 'mfw', '--all', '-A', '--wait=false']);
    await mezzo.awaitNoTasks();
    pods.clear();
  }, 2 * MINUTE);

  test(
    "mesos-go's msh runs a command to completion over protobuf, and the Pod's log has the command's output",
    async () => {
      const shell = runMsh(
        '--',
        'sh',
        '-c',
        `echo "six times seven is $((6*7))"; ${UNTIL_STOPPED}`,
      );
      await until('TASK_RUNNING', () => statesOf(shell).includes('TASK_RUNNING'), 2 * MINUTE);
      const [pod] = await taskPods();
      await until('its output', async () => {
        const log = await mezzo.cluster.kubectl(['logs', pod?.metadata.name ?? '']);
        return log === 'six times seven is 42\n';
      });
      await mezzo.letEnd(pod?.metadata.name ?? '');
      expect(await shell.exited).toBe(0);
      expect(statesOf(shell)).toEqual(['TASK_STARTING', 'TASK_RUNNING', 'TASK_FINISHED']);
      await until('its Pod to be gone', async () => (await taskPods()).length === 0);
      expect([...pods.values()].map((uids) => uids.size)).toEqual([1]);
    },
    4 * MINUTE,
  );

  test(
    'msh -pod launches a task group with the default executor, and a failing command is reported as TASK_FAILED',
    async () => {
      const shell = runMsh('-pod', '--', 'sh', '-c', 'exit 7');
      expect(await shell.exited).toBe(3);
      expect(shell.lines.join('\n')).toMatch(/unexpected state TASK_FAILED .*status 7/);
      await until('its Pod to be gone', async () => (await taskPods()).length === 0);
    },
    4 * MINUTE,
  );

  test(
    'npm mesos-framework survives kill -9 of the operator: each of its tasks runs once and finishes',
    async () => {
      npm = new MesosFrameworkClient(mezzo.operator.schedulerUrl, 'sleep 12', TASKS);
      const client = npm;
      const seen = (): readonly string[] => [
        ...new Set(client.events.flatMap((entry) => entry.task ?? [])),
      ];
      await until('every task to be reported', () => seen().length === TASKS, 2 * MINUTE);
      await mezzo.replaceOperator();
      await until('the client to end', () => client.events.at(-1)?.event === 'torn down', MINUTE);
      expect(await client.exited).toBe(0);
      const ids = client.events.flatMap((entry) =>
        entry.event === 'subscribed' ? [entry.frameworkId] : [],
      );
      expect(ids).toHaveLength(2);
      expect(new Set(ids).size).toBe(1);
      expect(seen()).toHaveLength(TASKS);
      for (const id of seen()) {
        // If the operator died before storing an acknowledgement, that update is resent.
        // Reconciliation also reports the latest state.
        expect([...new Set(client.states(id))]).toEqual([
          'TASK_STARTING',
          'TASK_RUNNING',
          'TASK_FINISHED',
        ]);
        expect(pods.get(id)?.size).toBe(1);
      }
      expect([...pods.keys()].sort()).toEqual([...seen()].sort());
    },
    4 * MINUTE,
  );

  (hasKubernetes(33) ? test : test.skip).each(['protobuf', 'json'])(
    'example-scheduler of mesos-go, in %s, lives through kill -9 of the operator: its executor and each task once (needs Kubernetes 1.33)',
    async (codec) => {
      const exampleScheduler = await runExampleScheduler(codec);
      await until('the first tasks to finish', () => hasBegun(exampleScheduler), 3 * MINUTE);
      // Pause the framework while the operator is killed. The framework never retries a failed
      // ACCEPT, so it would lose those tasks.
      exampleScheduler.signal('SIGSTOP');
      expect(finishedBy(exampleScheduler).length).toBeLessThan(EXAMPLES);
      const before = exampleScheduler.matches(/launching task (\d+) using offer/);
      // Calls that the framework has not sent yet are sent after it resumes.
      const areStored = async (): Promise<boolean> => {
        const stored = storedTasks(await taskPods());
        return before.every((id) => stored.has(id) || finishedBy(exampleScheduler).includes(id));
      };
      await until('what was launched to be stored', areStored, 10_000).catch(() => undefined);
      await mezzo.replaceOperator();
      exampleScheduler.signal('SIGCONT');
      await until(
        'every task to finish',
        () =>
          finishedBy(exampleScheduler).length + notLaunched(exampleScheduler.lines).length >=
          EXAMPLES,
        3 * MINUTE,
      );
      // An update is resent if the operator died before storing its acknowledgement. This framework
      // counts such an update twice.
      const seen = new Set([
        ...finishedBy(exampleScheduler),
        ...notLaunched(exampleScheduler.lines),
      ]);
      expect(before.filter((id) => !seen.has(id))).toEqual([]);
      expect(seen.size).toBeGreaterThanOrEqual(EXAMPLES - 3);
      expect(exampleScheduler.lines.filter((line) => line.includes('unexpected state'))).toEqual(
        [],
      );
      expect(new Set(exampleScheduler.matches(/FrameworkID (\S+)/)).size).toBe(1);
      expect(pods.get('default')?.size).toBe(1);
    },
    6 * MINUTE,
  );
}
