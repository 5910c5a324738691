import { groupBy } from '../../../common/model/groupBy.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import {
  type Answer,
  type Call,
  type CommandEntry,
  listOf,
  NO_HEADERS,
  UsageError,
} from '../command.ts';
import { podsWait } from '../guest/explainPods.ts';
import { isNamedBy } from '../guest/ownerName.ts';
import { jobKindsIn } from '../job/findJob.ts';
import type { RoleObject } from '../objects.ts';
import { OLD_OPERATOR, OPERATOR_OPTIONS, withOperator } from '../operator/askOperator.ts';
import { withoutKind } from '../reference.ts';
import { ALL_NAMESPACES } from '../scope.ts';
import { type Column, remark } from '../table.ts';
import { formatNodeSums, idleText, type NodeRow } from './nodes.ts';
import { formatSizes, type SizedJob } from './sizes.ts';
import { formatUses, isOrder, type Order, type ResourceUsage, usesOf } from './use.ts';

/** Rows of the operator's views, limited to the fields used here. */
interface JobUse extends ResourceUsage {
  readonly namespace: string;
  readonly job: string;
  readonly kind: string;
  /** The id of a framework. */
  readonly framework?: string;
  readonly role: string;
  readonly tasks: number;
  readonly gated?: { readonly pods: number; readonly why?: string };
  readonly sizing?: SizedJob['sizing'];
}

interface TaskUse extends ResourceUsage {
  readonly namespace: string;
  readonly name: string;
  /** `kind/namespace/name` of its job, owner or framework. */
  readonly job: string;
  readonly agent: string;
}

interface AgentUse extends ResourceUsage, NodeRow {
  readonly agent: string;
  readonly tasks: number;
  readonly capacity: { readonly [resource: string]: string };
}

const JOB_COLUMNS: readonly Column<JobUse>[] = [
  ['NAMESPACE', ({ namespace }) => namespace],
  ['JOB', ({ job }) => job],
  ['KIND', ({ kind }) => kind, 'minor'],
  ['TASKS', ({ tasks }) => tasks, 'minor'],
];

const TASK_COLUMNS: readonly Column<TaskUse>[] = [
  ['NAMESPACE', ({ namespace }) => namespace],
  ['TASK', ({ name }) => name],
  ['AGENT', ({ agent }) => agent, 'minor'],
];

const AGENT_COLUMNS: readonly Column<AgentUse>[] = [
  ['AGENT', ({ agent }) => agent],
  ['TASKS', ({ tasks }) => tasks, 'minor'],
  ['CPU CAPACITY', ({ capacity }) => capacity['cpus'], 'minor'],
  ['MEM CAPACITY', ({ capacity }) => capacity['mem'], 'minor'],
  ['CPU IDLE', (node) => idleText(node, 'cpus'), 'minor'],
  ['MEM IDLE', (node) => idleText(node, 'mem'), 'minor'],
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

/** Leaves out sub-roles, as the alerts on unused allocations do. */
const inRole =
  ({ options }: Call) =>
  ({ role }: JobUse): boolean =>
    options['role'] === undefined || options['role'] === role;

const placeOf = ({ options: { role } }: Call): string =>
  role === undefined ? 'here' : `in role ${String(role)}`;

function subRoleLines(call: Call, rows: readonly JobUse[]): readonly string[] {
  const { role: parent } = call.options;
  if (parent === undefined || call.style?.hasHeaders === false) return [];
  const busy = rows.filter(
    ({ role, tasks }) => tasks > 0 && role !== parent && isWithin(role, String(parent)),
  );
  if (busy.length === 0) return [];
  const roles = [...new Set(busy.map(({ role }) => role))].toSorted().join(', ');
  return [
    '',
    remark(
      `sub-roles with tasks are not included: ${roles}; use --role with one of them`,
      call.style,
    ),
  ];
}

const itself = (row: ResourceUsage): ResourceUsage => row;

async function topJobs({ call, order }: TopRequest): Promise<Answer> {
  const { rows, proviso } = await viewOf<JobUse>(call, 'jobs');
  const uses = usesOf(rows.filter(inRole(call)), itself, order);
  const jobs = uses.map(({ of }) => of);
  const text =
    uses.length === 0
      ? remark(`no job has tasks ${placeOf(call)}${proviso}`, call.style)
      : formatUses(columnsOf(jobs), uses, call.style);
  const notes = call.style?.hasHeaders === false ? [] : gatedLines(jobs);
  return { text: [text, ...notes, ...subRoleLines(call, rows)].join('\n'), data: jobs };
}

const ROLE: Column<JobUse> = ['ROLE', ({ role }) => role];
const FRAMEWORK_ID: Column<JobUse> = ['FRAMEWORK ID', ({ framework }) => framework];

/**
 * An owner of guests has a row for each role, and the name of a framework has one for each id. The
 * column that tells such rows apart is shown only if there are any.
 */
function columnsOf(jobs: readonly JobUse[]): readonly Column<JobUse>[] {
  const byName = groupBy(jobs, ({ kind, namespace, job }) => `${kind}/${namespace}/${job}`);
  const twins = [...byName.values()].filter(({ length }) => length > 1).flat();
  const more = new Set(twins.map(({ framework }) => (framework ? FRAMEWORK_ID : ROLE)));
  return [...JOB_COLUMNS, ...[ROLE, FRAMEWORK_ID].filter((column) => more.has(column))];
}

function gatedLines(jobs: readonly JobUse[]): readonly string[] {
  const lines = jobs.flatMap(({ kind, namespace, job, gated }) =>
    gated === undefined
      ? []
      : `${kind} ${namespace}/${job}: ${podsWait(gated.pods)}${gated.why ? `: ${gated.why}` : ''}`,
  );
  return lines.length === 0 ? [] : ['', ...lines];
}

async function topSizes({ call, order }: TopRequest): Promise<Answer> {
  const { rows, proviso } = await viewOf<JobUse>(call, 'jobs');
  const sized = rows.filter(inRole(call)).filter(({ sizing }) => sizing !== undefined);
  const jobs = usesOf(sized, itself, order).map(({ of }) => of);
  const none = `no running job has been measured ${placeOf(call)}${proviso}`;
  const text =
    jobs.length === 0 ? remark(none, call.style) : formatSizes(columnsOf(jobs), jobs, call.style);
  return { text: [text, ...subRoleLines(call, rows)].join('\n'), data: jobs };
}

async function topTasks({ call, order, name }: TopRequest): Promise<Answer> {
  const isWanted = name === undefined ? () => true : isOfJob(name);
  const { rows, proviso } = await viewOf<TaskUse>(call, 'tasks');
  const uses = usesOf(rows.filter(isWanted), itself, order);
  const none = name === undefined ? 'no tasks here' : `no job ${name} has tasks here`;
  const text =
    uses.length === 0
      ? remark(`${none}${proviso}`, call.style)
      : formatUses(TASK_COLUMNS, uses, call.style);
  return { text, data: uses.map(({ of }) => of) };
}

function isOfJob(name: string): (task: TaskUse) => boolean {
  const plain = name.slice(name.indexOf('/') + 1);
  const names = [name, ...jobKindsIn(name).map((kind) => `${kind}/${plain}`)];
  return ({ job, name: pod }) =>
    pod === withoutKind('Pod', name) || names.some((text) => isNamedBy(text, parseJobKey(job)));
}

async function topAgents({ call, order }: TopRequest): Promise<Answer> {
  const { rows, proviso } = await viewOf<AgentUse>(call, 'agents');
  const uses = usesOf(rows, itself, order);
  const text =
    uses.length === 0
      ? remark(`no nodes${proviso}`, call.style)
      : formatUses(AGENT_COLUMNS, uses, call.style);
  const sums = formatNodeSums(rows, call.style);
  return { text: [text, ...sums].join('\n\n'), data: uses.map(({ of }) => of) };
}

const ROUNDING_NOTE = 'role usage is rounded, so low usage shows as 0';

/** Shows role usage from the Role objects, without calling the operator. */
async function topRoles({ call, order }: TopRequest): Promise<Answer> {
  const roles = await call.cluster.list<RoleObject>('roles.mezzo.dev');
  const uses = usesOf(roles, ({ status }) => status ?? {}, order);
  const text =
    uses.length === 0
      ? remark('no roles but *', call.style)
      : `${formatUses(ROLE_COLUMNS, uses, call.style)}\n\n${remark(ROUNDING_NOTE, call.style)}`;
  return { text, data: listOf(uses.map(({ of }) => of)) };
}

const VIEWS = {
  jobs: topJobs,
  tasks: topTasks,
  roles: topRoles,
  agents: topAgents,
  sizes: topSizes,
} as const;
const isView = (text: string): text is keyof typeof VIEWS => Object.hasOwn(VIEWS, text);

async function top(call: Call): Promise<Answer> {
  const [view = 'jobs', name] = call.args;
  const order = call.options['sort'] ?? 'cpu';
  if (!isOrder(order))
    throw new UsageError(`--sort ${String(order)} is unknown; use cpu, mem, unused or unused-mem`);
  if (!isView(view))
    throw new UsageError(
      `mezzo top shows jobs, tasks, roles, agents or sizes; to see the tasks of a job: mezzo top tasks ${view}`,
    );
  if (name !== undefined && view !== 'tasks')
    throw new UsageError(`mezzo top ${view} takes no name; only mezzo top tasks takes a job name`);
  if (call.options['role'] !== undefined && view !== 'jobs' && view !== 'sizes')
    throw new UsageError(
      `mezzo top ${view} takes no --role; use mezzo top jobs or mezzo top sizes`,
    );
  // As in kubectl, -A overrides -n.
  const options = {
    ...call.options,
    ...(call.options['allNamespaces'] === true && { namespace: undefined }),
  };
  return await VIEWS[view]({ call: { ...call, options }, order, name });
}

export const TOP_COMMAND: CommandEntry = {
  usage: 'top [jobs|tasks|roles|agents|sizes] [job]',
  does: 'current usage compared with requests (default: jobs, which includes frameworks, Deployments and other owners of counted Pods), or the suggested sizes; without -n, covers all namespaces that the service account may list',
  options: [
    [
      '--sort <by>',
      'cpu (default), mem, unused (CPU that is requested but not used), or unused-mem',
    ],
    ['--role <path>', 'jobs or sizes of one role, without the roles below it'],
    ALL_NAMESPACES,
    NO_HEADERS,
    ...OPERATOR_OPTIONS,
  ],
  run: top,
};
