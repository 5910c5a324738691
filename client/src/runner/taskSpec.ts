import { type Split, scalar, take, takeRevocable, type Wanted } from '../resources.ts';
import { SchedulerError } from '../schedulerError.ts';
import { shellTask } from '../tasks.ts';
import type {
  FrameworkInfo,
  Offer,
  Resource,
  ResourceRequest,
  TaskInfo,
  TaskStatus,
} from '../wire.ts';
import { checkFields, type Fields } from './checkFields.ts';

/** A node, as its offers describe it. */
export interface Agent {
  readonly id: string;
  readonly hostname: string;
  readonly attributes: { readonly [name: string]: string };
}

/** What a task needs, and what it runs. */
export interface TaskSpec {
  /** For example `{ cpus: 0.5, mem: 64 }`; mem and disk are in MB. */
  readonly resources: Wanted;
  /** Amounts to borrow, in addition to `resources`. */
  readonly revocable?: Wanted;
  /** A shell command. Default: the command of the template or image. */
  readonly command?: string;
  readonly image?: string;
  readonly environment?: { readonly [name: string]: string };
  /** The name of one of the Framework's `spec.templates`. */
  readonly template?: string;
  /** The id of the only agent that may run the task. */
  readonly agent?: string;
  /** Chooses among agents. On a full cluster, the search for one is slow and evicts tasks. */
  readonly where?: (agent: Agent) => boolean;
  /** The attempt's number, for a program that stores it. Default: the last known one plus 1. */
  readonly attempt?: number;
  /** Further fields of the TaskInfo, such as `max_completion_time`. */
  readonly info?: Partial<TaskInfo>;
}

/** A status update, with the id that was passed to `want`. Attempts count from 1. */
export interface TaskUpdate extends TaskStatus {
  readonly id: string;
  readonly attempt: number;
}

const TEMPLATE = 'mezzo.dev/template';

const SPEC: Fields<TaskSpec> = {
  resources: 'object',
  revocable: 'object?',
  command: 'string?',
  image: 'string?',
  environment: 'object?',
  template: 'string?',
  agent: 'string?',
  where: 'function?',
  attempt: 'number?',
  info: 'object?',
};

/** Throws `badCall` for a task that would otherwise wait forever, or spoil the calls of others. */
export function checkSpec(id: string, spec: TaskSpec): void {
  checkFields(`task '${id}'`, spec, SPEC);
  const { resources, revocable = {}, attempt = 1 } = spec;
  const amounts = [...Object.entries(resources), ...Object.entries(revocable)];
  const [invalid] = amounts.find(([, value]) => !(Number.isFinite(value) && value >= 0)) ?? [];
  const rules: readonly (readonly [holds: boolean, need: string])[] = [
    [
      /^[^/\\\p{Cc}]+$/u.test(id) && Buffer.byteLength(id) <= 200,
      'an id of 1 to 200 bytes, without slashes or control characters',
    ],
    [
      invalid === undefined,
      `a positive number for '${invalid}', as in { cpus: 0.5, mem: 64 }, with mem and disk in MB`,
    ],
    [amounts.some(([, value]) => value > 0), 'resources with positive amounts'],
    [!('cpu' in resources || 'memory' in resources), "the resource names 'cpus' and 'mem'"],
    [Number.isSafeInteger(attempt) && attempt > 0, 'an attempt that is a positive integer'],
  ];
  for (const [holds, need] of rules)
    if (!holds) throw new SchedulerError('badCall', `task '${id}' needs ${need}`);
}

/** Returns the framework with the capabilities without which the task would get no offer. */
export function withCapabilitiesFor(
  { resources, revocable = {} }: TaskSpec,
  framework: FrameworkInfo,
): FrameworkInfo {
  const { capabilities = [] } = framework;
  const lacking = [
    (resources['gpus'] ?? 0) > 0 ? ('GPU_RESOURCES' as const) : [],
    Object.keys(revocable).length > 0 ? ('REVOCABLE_RESOURCES' as const) : [],
  ]
    .flat()
    .filter((needed) => !capabilities.some(({ type }) => type === needed));
  return { ...framework, capabilities: [...capabilities, ...lacking.map((type) => ({ type }))] };
}

/** Tasks of one shape fit the same offers, and are dropped by the same agents. */
export const shapeOf = ({ resources, revocable, template }: TaskSpec): string =>
  JSON.stringify([resources, revocable, template]);

export function agentOf({ agent_id, hostname, attributes = [] }: Offer): Agent {
  const pairs = attributes.map(
    (one) => [one.name, String((one.text ?? one.scalar)?.value ?? '')] as const,
  );
  return { id: agent_id.value, hostname, attributes: Object.fromEntries(pairs) };
}

export function takeFor(spec: TaskSpec, left: readonly Resource[]): Split | undefined {
  const owned = take(spec.resources, left);
  const lent = owned && takeRevocable(spec.revocable ?? {}, owned.left);
  return owned && lent && { taken: [...owned.taken, ...lent.taken], left: lent.left };
}

export function requestOf(spec: TaskSpec, agent: string | undefined): ResourceRequest {
  const resources = [
    ...scalarsOf(spec.resources),
    ...scalarsOf(spec.revocable ?? {}).map((resource) => ({ ...resource, revocable: {} })),
  ];
  if (spec.template !== undefined)
    resources.push({ name: TEMPLATE, type: 'SET', set: { item: [spec.template] } });
  return { resources, ...(agent !== undefined && { agent_id: { value: agent } }) };
}

const scalarsOf = (amounts: Wanted): Resource[] =>
  Object.entries(amounts).map(([name, value]) => scalar(name, value));

export function taskInfoOf(
  spec: TaskSpec,
  place: {
    readonly id: string;
    readonly name: string;
    readonly offer: Offer;
    readonly resources: readonly Resource[];
  },
): TaskInfo {
  const { command, template, info } = spec;
  const task = shellTask({ ...spec, ...place, command: command ?? '' });
  const labels = [...(info?.labels?.labels ?? [])];
  if (template !== undefined) labels.push({ key: TEMPLATE, value: template });
  const { value: _value, ...withoutValue } = task.command as { readonly value: string };
  return {
    ...task,
    name: place.name,
    ...info,
    task_id: task.task_id,
    agent_id: task.agent_id,
    resources: task.resources,
    command: {
      ...(command === undefined ? { ...withoutValue, shell: false } : task.command),
      ...info?.command,
    },
    ...(labels.length > 0 && { labels: { labels } }),
  };
}
