import { afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { freePorts } from '../../../local-cluster/support/freePorts.ts';
import { waitFor } from '../../../local-cluster/support/waitFor.ts';
import { executorViewOf } from '../../../operator/src/mesos/frameworks/executor/executorRecord.ts';
import { ForeignProgram } from '../../support/foreignProgram.ts';
import { hasKubernetes } from '../../support/kubernetesVersion.ts';
import { MesosFrameworkClient } from '../../support/mesosFrameworkClient.ts';
import { type FrameworkPod, type HostMezzo, UNTIL_STOPPED } from './hostMezzo.ts';

/** Frameworks that others wrote, unmodified: mesos-go speaks protobuf (and JSON when asked), npm mesos-framework JSON. */

const MINUTE = 60_000;
const TASKS = 6;
const EXAMPLES = 20;

let mezzo: HostMezzo;
let binaries: Record<'msh' | 'example-scheduler' | 'example-executor', string>;
const programs: ForeignProgram[] = [];
let npm: MesosFrameworkClient | undefined;
/** Every Pod there ever was for a task, by task id. */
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
/** Reads the Pods at each try. The error has the last output of the frameworks. */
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
/** mesos-go's example: a custom executor, which it serves itself, and tasks that are reported RUNNING and FINISHED at once. */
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

/** Tasks of ACCEPT calls that example-scheduler could not send. */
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

/** Tasks of custom executors that the next operator will know. */
const storedTasks = (all: readonly FrameworkPod[]): ReadonlySet<string> =>
  new Set(all.flatMap((pod) => [...(executorViewOf(pod)?.tasks.keys() ?? [])]));

const finishedBy = (one: ForeignProgram): readonly string[] =>
  one.matches(/Task (\d+) is in state TASK_FINISHED/);
const hasBegun = (one: ForeignProgram): boolean => finishedBy(one).length >= 5;

const statesOf = (one: ForeignProgram): readonly string[] =>
  one.matches(/status update from agent .*: (TASK_\w+)$/);

export function mesosGoSuite(shared: HostMezzo): void {
  mezzo = shared;
  describe('frameworks that others wrote, on a real kubelet', suite);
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
    'msh of mesos-go runs a command to its end through protobuf, and its Pod printed what the command says',
    async () => {
      const one = runMsh('--', 'sh', '-c', `echo "six times seven is $((6*7))"; ${UNTIL_STOPPED}`);
      await until('TASK_RUNNING', () => statesOf(one).includes('TASK_RUNNING'), 2 * MINUTE);
      const [pod] = await taskPods();
      await until('its output', async () => {
        const log = await mezzo.cluster.kubectl(['logs', pod?.metadata.name ?? '']);
        return log === 'six times seven is 42\n';
      });
      await mezzo.letEnd(pod?.metadata.name ?? '');
      expect(await one.exited).toBe(0);
      expect(statesOf(one)).toEqual(['TASK_STARTING', 'TASK_RUNNING', 'TASK_FINISHED']);
      await until('its Pod to be gone', async () => (await taskPods()).length === 0);
      expect([...pods.values()].map((uids) => uids.size)).toEqual([1]);
    },
    4 * MINUTE,
  );

  test(
    'msh -pod launches a task group with the default executor; a command that fails is reported as such',
    async () => {
      const one = runMsh('-pod', '--', 'sh', '-c', 'exit 7');
      expect(await one.exited).toBe(3);
      expect(one.lines.join('\n')).toMatch(/unexpected state TASK_FAILED .*status 7/);
      await until('its Pod to be gone', async () => (await taskPods()).length === 0);
    },
    4 * MINUTE,
  );

  test(
    'npm mesos-framework lives through kill -9 of the operator: each of its tasks runs once and finishes',
    async () => {
      npm = new MesosFrameworkClient(mezzo.operator.schedulerUrl, 'sleep 12', TASKS);
      const client = npm;
      const seen = (): readonly string[] => [
        ...new Set(client.events.flatMap((one) => one.task ?? [])),
      ];
      await until('every task to be reported', () => seen().length === TASKS, 2 * MINUTE);
      await mezzo.replaceOperator();
      await until('the client to end', () => client.events.at(-1)?.event === 'torn down', MINUTE);
      expect(await client.exited).toBe(0);
      const ids = client.events.flatMap((one) =>
        one.event === 'subscribed' ? [one.frameworkId] : [],
      );
      expect(ids).toHaveLength(2);
      expect(new Set(ids).size).toBe(1);
      expect(seen()).toHaveLength(TASKS);
      for (const id of seen()) {
        // An update whose acknowledgement died with the operator comes again, and reconciliation reports the latest.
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
      const one = await runExampleScheduler(codec);
      await until('the first tasks to finish', () => hasBegun(one), 3 * MINUTE);
      // Held while the operator dies: an ACCEPT that fails it never repeats, and what it meant to launch is its own loss.
      one.signal('SIGSTOP');
      expect(finishedBy(one).length).toBeLessThan(EXAMPLES);
      const before = one.matches(/launching task (\d+) using offer/);
      // What it has not sent by now it sends later.
      const areStored = async (): Promise<boolean> => {
        const stored = storedTasks(await taskPods());
        return before.every((id) => stored.has(id) || finishedBy(one).includes(id));
      };
      await until('what was launched to be stored', areStored, 10_000).catch(() => undefined);
      await mezzo.replaceOperator();
      one.signal('SIGCONT');
      await until(
        'every task to finish',
        () => finishedBy(one).length + notLaunched(one.lines).length >= EXAMPLES,
        3 * MINUTE,
      );
      // Updates whose acknowledgement died with the operator come again, and this framework counts them again.
      const seen = new Set([...finishedBy(one), ...notLaunched(one.lines)]);
      expect(before.filter((id) => !seen.has(id))).toEqual([]);
      expect(seen.size).toBeGreaterThanOrEqual(EXAMPLES - 3);
      expect(one.lines.filter((line) => line.includes('unexpected state'))).toEqual([]);
      expect(new Set(one.matches(/FrameworkID (\S+)/)).size).toBe(1);
      expect(pods.get('default')?.size).toBe(1);
    },
    6 * MINUTE,
  );
}
