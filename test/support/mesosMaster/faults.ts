import { linearPattern } from '../../../common/model/linearPattern.ts';
import type { RoleConstraints } from '../../../common/model/offerConstraints.ts';
import { constraintsFault } from '../../../operator/src/allocator/offerConstraints.ts';
import { amountsFault } from './amounts.ts';
import type { AgentFields, FrameworkFields } from './events.ts';

/** Validates an agent event. Returns an error message, or undefined if it is valid. */

export function agentFault(id: string, event: AgentFields): string | undefined {
  const where = `agent ${id}`;
  const amounts =
    amountsFault(where, event.total) ?? amountsFault(`${where}, revocable`, event.revocable);
  if (amounts !== undefined) return amounts;
  for (const part of event.reserved ?? []) {
    const fault = amountsFault(`${where}, reserved`, part.resources) ?? stackFault(part.stack);
    if (fault !== undefined) return `${where}: ${fault}`;
  }
  for (const use of event.used ?? []) {
    const fault =
      amountsFault(`${where}, used`, use.resources) ??
      amountsFault(`${where}, used revocable`, use.revocable) ??
      rolePathFault(use.role);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

/** Checks that each role in the stack is a strict sub-role of the previous role. */
export function stackFault(stack: readonly string[]): string | undefined {
  if (stack.length === 0) return 'a reservation names no role';
  for (const [at, role] of stack.entries()) {
    const fault = rolePathFault(role);
    if (fault !== undefined) return fault;
    if (role === '*') return 'nothing can be reserved to the role "*"';
    const above = stack[at - 1];
    if (above !== undefined && !role.startsWith(`${above}/`))
      return `role ${role} is no sub-role of ${above}, so it cannot refine its reservation`;
  }
  return undefined;
}

/** Source: Mesos `docs/roles.md`. */
export function rolePathFault(path: string): string | undefined {
  if (path === '*') return undefined;
  if (path === '') return 'a role path is empty';
  for (const part of path.split('/')) {
    if (part === '') return `role path ${JSON.stringify(path)}: a part of the path is empty`;
    if (part === '.' || part === '..' || part === '*')
      return `role path ${path}: ${JSON.stringify(part)} is not allowed`;
    if (part.startsWith('-'))
      return `role path ${JSON.stringify(path)}: ${JSON.stringify(part)} begins with "-"`;
    // eslint-disable-next-line no-control-regex -- control characters are what is refused
    if (/[\s\u0000-\u001f\u007f\\]/.test(part))
      return `role path ${JSON.stringify(path)}: whitespace, backslashes and control characters are not allowed`;
  }
  return undefined;
}

export function frameworkFault(
  id: string,
  event: FrameworkFields,
  roles: readonly string[],
): string | undefined {
  for (const role of roles) {
    const fault = rolePathFault(role);
    if (fault !== undefined) return `framework ${id}: ${fault}`;
  }
  if (new Set(roles).size < roles.length) return `framework ${id} names a role twice`;
  for (const role of [...(event.suppressed ?? []), ...Object.keys(event.constraints ?? {})])
    if (!roles.includes(role)) return `framework ${id} has no role ${role}`;
  for (const constraints of Object.values(event.constraints ?? {})) {
    const fault = faultOfConstraints(constraints);
    if (fault !== undefined) return `framework ${id}: ${fault}`;
  }
  const lists = [event.minAllocatable ?? [], ...Object.values(event.minAllocatableByRole ?? {})];
  for (const set of lists.flat()) {
    const fault = amountsFault(`framework ${id}, smallest offer`, set);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

function faultOfConstraints(constraints: RoleConstraints): string | undefined {
  const fault = constraintsFault(constraints);
  const patterns = constraints.groups
    .flat()
    .flatMap(({ predicate }) => ('pattern' in predicate ? [predicate.pattern] : []));
  const culprit = patterns.find((pattern) => !linearPattern(pattern).ok);
  return culprit === undefined ? fault : `${fault} (pattern ${JSON.stringify(culprit)})`;
}
