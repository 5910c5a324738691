import { parseManifest } from '../common/manifests/parseManifest.ts';
import { sleep } from '../common/ports/clock.ts';
import { NODES, PODS } from '../common/schema/kubeKinds.ts';
import type { Pod } from '../common/schema/kubeObjects.ts';
import { MESOS_TASK_STATES } from '../common/schema/mesos/words.ts';
import { decodeText } from '../common/system/decodeText.ts';
import { type FlagType, integer } from '../common/system/flagTypes.ts';
import { type Cluster, commandOf } from './cluster.ts';
import type { Leader } from './leader.ts';
import { applyManifest, deleteManifest, type Manifest, manifestOf } from './manifests.ts';
import { Refusal } from './refusal.ts';

interface Call {
  readonly cluster: Cluster;
  readonly leader: Leader;
  readonly query: URLSearchParams;
  readonly body: Uint8Array;
  /** Aborts when the caller disconnects. */
  readonly signal: AbortSignal;
}

interface Route {
  readonly parameters: readonly string[];
  readonly takesBody?: true;
  readonly answer: (call: Call) => object | Promise<object>;
}

const TASK_FIELDS = [
  'id',
  'name',
  'framework',
  'role',
  'agent',
  'state',
  'namespace',
  'pod',
  'command',
] as const;
export type SandboxTask = Readonly<Record<(typeof TASK_FIELDS)[number], string>>;

const SELECTION = [...TASK_FIELDS, 'atLeast', 'timeoutSeconds'];

/** The calls with which a test controls the sandbox. docs/guide/frameworks.md describes them. */
const ROUTES: { readonly [methodAndPath: string]: Route } = {
  'POST /sandbox/apply': { parameters: [], takesBody: true, answer: apply },
  'POST /sandbox/delete': { parameters: [], takesBody: true, answer: remove },
  'GET /sandbox/tasks': { parameters: SELECTION, answer: (call) => selectTasks(call, 0) },
  'POST /sandbox/end': { parameters: [...SELECTION, 'exitCode'], answer: endTasks },
  'POST /sandbox/lend': { parameters: ['cpus', 'agent'], answer: lend },
  'POST /sandbox/leader': {
    parameters: [],
    answer: ({ leader }) => leader.replace().then(() => ({})),
  },
};

/** Errors: `Refusal`, `EncodingError`, `ManifestError`, or the `KubeApiError` of a refused object. */
export function answerControlCall(name: string, call: Call): object | Promise<object> {
  const route = ROUTES[name];
  if (route === undefined)
    throw new Refusal(404, `there is no call ${name}; use ${Object.keys(ROUTES).join(', ')}`);
  // A filter that was ignored would select every task.
  const unknown = [...call.query.keys()].find((key) => !route.parameters.includes(key));
  if (unknown !== undefined)
    throw new Refusal(
      400,
      `${name} has no parameter ${unknown}; it has ${route.parameters.join(', ') || 'none'}`,
    );
  if (call.body.length > 0 && !route.takesBody)
    throw new Refusal(400, `${name} takes no body; put its parameters into the URL`);
  return route.answer(call);
}

function apply({ cluster, body }: Call): object {
  return withManifest(body, (manifest) => ({ applied: applyManifest(cluster.api, manifest) }));
}

function remove({ cluster, body }: Call): object {
  return withManifest(body, (manifest) => ({ deleted: deleteManifest(cluster.api, manifest) }));
}

function withManifest(body: Uint8Array, use: (manifest: Manifest) => object): object {
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const manifest = manifestOf(parseManifest(decodeText(body, 'body'), 'body', { warn }));
  return { ...use(manifest), skipped: manifest.skipped, ...(warnings.length > 0 && { warnings }) };
}

async function endTasks(call: Call): Promise<object> {
  const exitCode = numberIn(call, 'exitCode', integer(0, 255)) ?? 0;
  const query = new URLSearchParams([...call.query, ['state', 'TASK_RUNNING']]);
  const tasks = await selectTasks({ ...call, query }, 1);
  const { api, kubelets } = call.cluster;
  for (const { pod: name, namespace } of tasks)
    kubelets.end(api.peek(PODS, { name, namespace })?.metadata.uid ?? '', { exitCode });
  return tasks;
}

const CPUS: FlagType<number> = {
  expected: 'a number such as 1.5',
  parse: (text) => (/^\d{1,3}(\.\d+)?$/.test(text) ? Number(text) : undefined),
};

function lend(call: Call): object {
  const cpus = numberIn(call, 'cpus', CPUS);
  if (cpus === undefined) throw new Refusal(400, 'the parameter cpus is missing');
  const { api } = call.cluster;
  const named = call.query.getAll('agent').map((name) => api.get(NODES, { name }));
  const agents = (named.length > 0 ? named : [...api.all(NODES)]).map((it) => it.metadata.name);
  call.cluster.lend(agents, Math.round(cpus * 1_000));
  return { agents };
}

/** A final `*` stands for any text. Alone, it is the name of the default role. */
const matches = (value: string, filter: string): boolean =>
  /.\*$/.test(filter) ? value.startsWith(filter.slice(0, -1)) : value === filter;

const POLL_MS = 50;
const MAX_NAMED_TASKS = 20;

/** Returns the tasks that pass the filters, as soon as there are enough of them. */
async function selectTasks(call: Call, defaultCount: number): Promise<readonly SandboxTask[]> {
  for (const filter of call.query.getAll('state'))
    if (!MESOS_TASK_STATES.some((state) => matches(state, filter)))
      throw new Refusal(400, `there is no state "${filter}"; use ${MESOS_TASK_STATES.join(', ')}`);
  const { clock } = call.cluster.api;
  const count = numberIn(call, 'atLeast', integer(0, 100_000)) ?? defaultCount;
  const seconds = numberIn(call, 'timeoutSeconds', integer(0, 3_600)) ?? 30;
  const deadlineMs = clock.monotonicMs() + seconds * 1_000;
  const passes = (task: SandboxTask): boolean =>
    TASK_FIELDS.every((field) =>
      call.query.getAll(field).every((filter) => matches(task[field], filter)),
    );
  for (;;) {
    const all = await gatherTasks(call);
    const selected = all.filter(passes);
    if (selected.length >= count) return selected;
    if (clock.monotonicMs() >= deadlineMs) {
      const named = all.slice(0, MAX_NAMED_TASKS).map(({ id, state }) => `${id} (${state})`);
      throw new Refusal(
        408,
        `found ${selected.length} of ${count} tasks with ${call.query.toString()} within ${seconds} s; the sandbox has ${named.join(', ') || 'no task'}`,
      );
    }
    await sleep(clock, POLL_MS, call.signal);
  }
}

async function gatherTasks({ cluster, leader }: Call): Promise<readonly SandboxTask[]> {
  const { tasks, frameworks } = await leader.view();
  const names = new Map(frameworks.map(({ id, name }) => [id, name]));
  return tasks
    .map(({ id, name, role, agent, state, namespace, podName: pod, ...task }) => {
      const stored = cluster.api.peek(PODS, { name: pod, namespace }) as Pod | undefined;
      const command = commandOf(stored?.spec.containers.find((it) => it.name === task.container));
      const framework = names.get(task.framework) ?? task.framework;
      return { id, name, framework, role, agent, state, namespace, pod, command };
    })
    .sort((one, other) => one.id.localeCompare(other.id, 'en'));
}

function numberIn({ query }: Call, name: string, type: FlagType<number>): number | undefined {
  const text = query.get(name);
  if (text === null) return undefined;
  const value = type.parse(text);
  if (value === undefined)
    throw new Refusal(400, `${name} must be ${type.expected}, not "${text}"`);
  return value;
}
