import { MAX_PROCESSES, type ProcessTemplate } from '../../../../common/model/processes/plan.ts';
import { dependencyOrder } from '../dependencyOrder.ts';
import { type Fields, textOf } from '../fields.ts';
import { compact, type Findings } from '../types.ts';
import { filledIn, type Scope } from './lateNames.ts';
import { bashCommandOf, withTaskVariables } from './shellLine.ts';

export type Processes = NonNullable<ProcessTemplate['processes']>;

/** Thermos made bash read this file of the sandbox before each command line. */
const PROFILE = '.thermos_profile';

const MAX_NAME_LENGTH = 63;

/** Converts the processes of a task, sorted so that `after` names only earlier ones. */
export function processesOf(task: Fields, scope: Scope): Processes {
  const { findings } = scope;
  const all = task.objects('processes');
  if (all.length === 0 || all.length > MAX_PROCESSES) {
    findings.problem(`its task has ${all.length} processes: it needs 1 to ${MAX_PROCESSES}`);
    return [];
  }
  const byName = new Map<string, Fields>();
  for (const process of all) {
    const name = process.text('name') ?? '';
    if (byName.has(name))
      findings.problem(`process ${name} is listed twice: give each process its own name`);
    if (name === '' || !process.has('cmdline'))
      findings.problem(`process ${name || byName.size + 1} needs both a name and a cmdline`);
    byName.set(name, process);
  }
  const leaders = leadersOf(task, [...byName.keys()], scope);
  const { order, cycles } = dependencyOrder(leaders);
  for (const cycle of cycles.values())
    findings.problem(`its processes form a cycle (${cycle}): remove one of these orders`);
  const hasProfile = all.some((process) => textOf(process.peek('cmdline'))?.includes(PROFILE));
  const prologue = hasProfile ? `[ ! -f ${PROFILE} ] || . ./${PROFILE}\n` : '';
  return order.map((name) => {
    const process = byName.get(name) as Fields;
    const line = prologue + lineOf(process, 'cmdline', scope);
    const command = bashCommandOf(line, `process ${name}`, findings);
    return compact({
      name: validName(name, findings),
      ...(command === undefined ? { shell: line } : { command }),
      after: leaders.get(name)?.map((leader) => validName(leader, findings)),
      daemon: process.isTrue('daemon') || undefined,
      ephemeral: process.isTrue('ephemeral') || undefined,
      final: process.isTrue('final') || undefined,
      maxFailures: process.number('max_failures'),
      minDurationSeconds: process.number('min_duration'),
    });
  });
}

/** Reads a field that holds a command line. */
export const lineOf = (object: Fields, field: string, scope: Scope): string =>
  filledIn(withTaskVariables(object.literal(field) ?? '', scope.findings), scope);

/**
 * Returns the processes that each process follows.
 * Source: Thermos, `TaskPlanner.extract_dependencies`.
 */
function leadersOf(
  task: Fields,
  names: readonly string[],
  scope: Scope,
): ReadonlyMap<string, readonly string[]> {
  const leaders = new Map(names.map((name) => [name, new Set<string>()]));
  const constraints = task.objects('constraints');
  const areOrders =
    constraints.length > 0 && constraints.every((entry) => Array.isArray(entry.peek('order')));
  if (task.has('constraints') && !areOrders)
    scope.findings.problem(
      'the constraints of its task cannot be read: write order(a, b) + order(c, d)',
    );
  for (const constraint of constraints) {
    const order = constraint.texts('order').map((name) => filledIn(name, scope));
    const unknown = order.filter((name) => !leaders.has(name));
    const fault = `an order names ${unknown.join(', ')}, which the task has no process for`;
    if (unknown.length === 0)
      for (const [index, leader] of order.slice(0, -1).entries())
        leaders.get(order[index + 1] ?? '')?.add(leader);
    else if (unknown.length === order.length)
      scope.findings.note(`${fault}: it is ignored, as in Aurora`);
    else scope.findings.problem(`${fault}: correct the order`);
  }
  return new Map([...leaders].map(([name, earlier]) => [name, [...earlier]]));
}

function validName(name: string, findings: Findings): string {
  const valid = name.replaceAll(/^[.-]|[^\w.-]/g, '_').slice(0, MAX_NAME_LENGTH);
  if (valid !== name) findings.note(`process "${name}" is renamed to ${valid}`);
  return valid;
}
