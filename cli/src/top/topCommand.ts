import { type Answer, type Call, type CommandEntry, listOf, UsageError } from '../command.ts';
import { parseJobName } from '../job/findJob.ts';
import type { RoleObject } from '../objects.ts';
import { OLD_OPERATOR, OPERATOR_OPTIONS, withOperator } from '../operator/askOperator.ts';
import type { Column } from '../table.ts';
import { formatUses, isOrder, type Order, type ResourceUsage, usesOf } from './use.ts';

/** Rows of the operator's views, limited to the fields used here. */
interface JobUse extends ResourceUsage {
  readonly namespace: string;
  readonly job: string;
  readonly kind: string;
  readonly tasks: number;
}

interface TaskUse extends ResourceUsage {
  readonly namespace: string;
  readonly name: string;
  /** `kind/namespace/name`; absent for a task of a framework. */
  readonly job?: string;
  readonly agent: string;
}

interface AgentUse extends ResourceUsage {
  readonly agent: string;
  readonly tasks: number;
  readonly capacity: { readonly [resource: string]: string };
}

const JOB_COLUMNS: readonly Column<JobUse>[] = [
  ['NAMESPACE', ({ namespace }) => namespace],
  ['JOB', ({ job }) => job],
  ['KIND', ({ kind }) => kind],
  ['TASKS', ({ tasks }) => tasks],
];

const TASK_COLUMNS: readonly Column<TaskUse>[] = [
  ['NAMESPACE', ({ namespace }) => namespace],
  ['TASK', ({ name }) => name],
  ['AGENT', ({ agent }) => agent],
];

const AGENT_COLUMNS: readonly Column<AgentUse>[] = [
  ['AGENT', ({ agent }) => agent],
  ['TASKS', ({ tasks }) => tasks],
  ['CPU CAPACITY', ({ capacity }) => capacity['cpus']],
  ['MEM CAPACITY', ({ capacity }) => capacity['mem']],
];

const ROLE_COLUMNS: readonly Column<RoleObject>[] = [
  ['ROLE', ({ spec }) => spec.path],
  ['TASKS', ({ status }) => status?.tasks],
];

interface TopRequest {
  readonly call: Call;
  readonly order: Order;
  /** Name of a job. */
  readonly name: string | undefined;
}

interface View<T> {
  readonly rows: readonly T[];
  /** Text to append to the "no results" message if the account's permissions may hide rows. */
  readonly proviso: string;
}

async function viewOf<T>(call: Call, view: 'jobs' | 'tasks' | 'agents'): Promise<View<T>> {
  const { namespace } = call.options;
  const isAll = namespace === undefined || view === 'agents';
  const query = isAll ? '' : `?namespace=${encodeURIComponent(String(namespace))}`;
  type Reply = { readonly [name in typeof view]?: readonly T[] } & { readonly partial?: boolean };
  const reply = await withOperator(call, {
    work: (ask) => ask<Reply>(`/api/${view}${query}`),
    absent: OLD_OPERATOR,
  });
  const proviso = reply.partial === true ? ', as far as this service account may list them' : '';
  return { rows: reply[view] ?? [], proviso };
}

/** Operators of earlier versions ignore the parameter `namespace`. */
const inNamespace =
  ({ options }: Call) =>
  ({ namespace }: { readonly namespace: string }): boolean =>
    options['namespace'] === undefined || options['namespace'] === namespace;

const itself = (row: ResourceUsage): ResourceUsage => row;

async function topJobs({ call, order }: TopRequest): Promise<Answer> {
  const { rows, proviso } = await viewOf<JobUse>(call, 'jobs');
  const uses = usesOf(rows.filter(inNamespace(call)), itself, order);
  const text =
    uses.length === 0 ? `no job has tasks here${proviso}` : formatUses(JOB_COLUMNS, uses);
  return { text, data: uses.map(({ of }) => of) };
}

async function topTasks({ call, order, name }: TopRequest): Promise<Answer> {
  const isWanted = name === undefined ? () => true : isOfJob(name);
  const { rows, proviso } = await viewOf<TaskUse>(call, 'tasks');
  const uses = usesOf(rows.filter(inNamespace(call)).filter(isWanted), itself, order);
  const none = name === undefined ? 'no tasks here' : `no job ${name} has tasks here`;
  const text = uses.length === 0 ? `${none}${proviso}` : formatUses(TASK_COLUMNS, uses);
  return { text, data: uses.map(({ of }) => of) };
}

function isOfJob(name: string): (task: Pick<TaskUse, 'namespace' | 'job'>) => boolean {
  const { kinds, plain } = parseJobName(name);
  return ({ namespace, job }) => kinds.some((kind) => job === `${kind}/${namespace}/${plain}`);
}

async function topAgents({ call, order }: TopRequest): Promise<Answer> {
  const { rows, proviso } = await viewOf<AgentUse>(call, 'agents');
  const uses = usesOf(rows, itself, order);
  const text = uses.length === 0 ? `no agents${proviso}` : formatUses(AGENT_COLUMNS, uses);
  return { text, data: uses.map(({ of }) => of) };
}

const ROUNDING_NOTE = 'role usage is rounded, so low usage shows as 0';

/** Shows role usage from the Role objects, without calling the operator. */
async function topRoles({ call, order }: TopRequest): Promise<Answer> {
  const roles = await call.cluster.list<RoleObject>('roles.mezzo.dev');
  const uses = usesOf(roles, ({ status }) => status ?? {}, order);
  const text =
    uses.length === 0 ? 'no roles but *' : `${formatUses(ROLE_COLUMNS, uses)}\n\n${ROUNDING_NOTE}`;
  return { text, data: listOf(uses.map(({ of }) => of)) };
}

const VIEWS = { jobs: topJobs, tasks: topTasks, roles: topRoles, agents: topAgents } as const;
const isView = (text: string): text is keyof typeof VIEWS => Object.hasOwn(VIEWS, text);

async function top(call: Call): Promise<Answer> {
  const [view = 'jobs', name] = call.args;
  const order = call.options['sort'] ?? 'cpu';
  if (!isOrder(order))
    throw new UsageError(`--sort ${String(order)} is unknown; use cpu, mem or unused`);
  if (!isView(view))
    throw new UsageError(
      `mezzo top shows jobs, tasks, roles or agents; to see the tasks of a job: mezzo top tasks ${view}`,
    );
  if (name !== undefined && view !== 'tasks')
    throw new UsageError(`mezzo top ${view} takes no name; only mezzo top tasks takes a job name`);
  return await VIEWS[view]({ call, order, name });
}

export const TOP_COMMAND: CommandEntry = {
  usage: 'top [jobs|tasks|roles|agents] [job]',
  does: 'current usage compared with requests (default: jobs); without -n, covers all namespaces that the service account may list',
  options: [
    ['--sort <by>', 'cpu (default), mem, or unused (CPU that is requested but not used)'],
    ...OPERATOR_OPTIONS,
  ],
  run: top,
};
