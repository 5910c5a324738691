import { z } from 'zod';
import { type RolePath, rolePath } from '../../model/ids.ts';
import { Double, IdValue, listOf, optionalEnum } from './lenient.ts';
import { MESOS_CAPABILITIES, type MesosCapability } from './words.ts';

export { MESOS_CAPABILITIES, type MesosCapability } from './words.ts';

/** Mesos `FrameworkInfo`. Source: Mesos `include/mesos/v1/mesos.proto`. */
export const FrameworkInfo = z.object({
  user: z.string(),
  name: z.string(),
  id: IdValue.optional(),
  failover_timeout: Double.optional(),
  checkpoint: z.boolean().optional(),
  role: z.string().optional(),
  roles: listOf(z.string()),
  hostname: z.string().optional(),
  principal: z.string().optional(),
  webui_url: z.string().optional(),
  capabilities: listOf(z.object({ type: optionalEnum(MESOS_CAPABILITIES) })),
  offer_filters: z
    .record(
      z.string(),
      z.object({
        min_allocatable_resources: z
          .object({
            quantities: listOf(
              z.object({
                quantities: z.record(z.string(), z.object({ value: Double })).default({}),
              }),
            ),
          })
          .optional(),
      }),
    )
    .optional(),
});
export type FrameworkInfo = z.infer<typeof FrameworkInfo>;

export const DEFAULT_ROLE: RolePath = rolePath('*');

const MAX_NAME_LENGTH = 255;
/**
 * Maximum failover timeout. Mesos rejects values that its `Duration` type cannot hold (292 years).
 */
const MAX_FAILOVER_SECONDS = 9_223_372_036;

export function capabilitiesOf(info: FrameworkInfo): ReadonlySet<MesosCapability> {
  return new Set(
    info.capabilities.flatMap((capability) =>
      capability.type === undefined ? [] : [capability.type],
    ),
  );
}

/**
 * Returns the roles that a framework subscribes to. A MULTI_ROLE framework uses `roles`. Any other
 * framework uses `role`, which defaults to `*`.
 */
export function rolesOf(info: FrameworkInfo): readonly RolePath[] {
  if (capabilitiesOf(info).has('MULTI_ROLE')) return info.roles.map(rolePath);
  return [rolePath(info.role ?? DEFAULT_ROLE)];
}

/**
 * Returns the reason why the framework may not subscribe, naming the field, or undefined if it is
 * valid.
 * Source: Mesos `src/master/validation.cpp`, `framework::validate`.
 */
export function frameworkInfoFault(info: FrameworkInfo): string | undefined {
  const multiRole = capabilitiesOf(info).has('MULTI_ROLE');
  if (multiRole && info.role !== undefined)
    return "'FrameworkInfo.role' must not be set when the framework is MULTI_ROLE capable; use 'roles'";
  if (!multiRole && info.roles.length > 0)
    return "'FrameworkInfo.roles' must not be set when the framework is not MULTI_ROLE capable; use 'role'";
  if (new Set(info.roles).size !== info.roles.length)
    return `'FrameworkInfo.roles' contains a duplicate: ${info.roles.join(', ')}`;
  for (const role of rolesOf(info)) {
    const fault = roleFault(role);
    if (fault !== undefined)
      return `'FrameworkInfo.role${multiRole ? 's' : ''}' is not a valid role: ${fault}`;
  }
  if (info.id !== undefined) {
    const fault = idFault(info.id.value);
    if (fault !== undefined) return `'FrameworkInfo.id' is not a valid id: ${fault}`;
  }
  const seconds = info.failover_timeout ?? 0;
  if (!(Math.abs(seconds) <= MAX_FAILOVER_SECONDS))
    return `The framework failover_timeout (${seconds}) is invalid: it must be a number of seconds`;
  if (info.name.length > MAX_NAME_LENGTH || info.user.length > MAX_NAME_LENGTH)
    return `'FrameworkInfo.name' and 'user' must have at most ${MAX_NAME_LENGTH} characters`;
  return undefined;
}

/**
 * Maximum length of a Mesos id, in characters.
 * Source: Mesos `src/common/validation.cpp`, `validateID`.
 */
export const MAX_ID_LENGTH = 255;

/**
 * Returns the reason why a string is not a valid Mesos id (framework, task or executor), or
 * undefined if it is valid.
 */
export function idFault(id: string): string | undefined {
  if (id === '') return 'it must not be empty';
  if (id.length > MAX_ID_LENGTH) return `it must not have more than ${MAX_ID_LENGTH} characters`;
  if (id === '.' || id === '..') return `'${id}' is disallowed`;
  for (const character of id) {
    const code = character.codePointAt(0) ?? 0;
    if (code < 0x20 || code === 0x7f || character === '/' || character === '\\')
      return `'${printable(id)}' contains a disallowed character (control characters, '/' and '\\')`;
  }
  return undefined;
}

/**
 * Returns the reason why a string is not a valid role, or undefined if it is valid.
 * Source: Mesos `src/common/roles.cpp`.
 */
export function roleFault(role: string): string | undefined {
  if (role === DEFAULT_ROLE) return undefined;
  if (role === '') return 'it must not be empty';
  if (role.length > 253) return 'it must not have more than 253 characters';
  for (const part of role.split('/')) {
    if (part === '')
      return `'${printable(role)}' has an empty component: no leading, trailing or double slash`;
    if (part === '.' || part === '..' || part === '*')
      return `'${printable(role)}' has the component '${part}'`;
    if (part.startsWith('-')) return `'${printable(role)}' has a component that starts with '-'`;
    // oxlint-disable-next-line no-control-regex
    if (/[\s\u0000-\u001f\u007f]/u.test(part))
      return `'${printable(role)}' contains white space or a control character`;
  }
  return undefined;
}

/**
 * Makes input safe to quote in a message: truncates it and replaces control characters with `?`.
 */
export function printable(text: string): string {
  // oxlint-disable-next-line no-control-regex
  return text.slice(0, 128).replaceAll(/[\u0000-\u001f\u007f]/gu, '?');
}
