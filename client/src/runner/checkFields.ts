import { SchedulerError } from '../schedulerError.ts';

type TypeName = 'string' | 'number' | 'boolean' | 'function' | 'object' | 'array';

/** The type of each field. A final `?` marks an optional one. */
export type Fields<T> = { readonly [Name in keyof T]-?: TypeName | `${TypeName}?` };

function typeOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

/** Throws `badCall` for an unknown, missing or mistyped field. Node runs TypeScript unchecked. */
export function checkFields(
  subject: string,
  value: object | undefined,
  fields: { readonly [name: string]: string },
): void {
  const unknown = Object.keys(value ?? {}).find((name) => !Object.hasOwn(fields, name));
  if (unknown !== undefined)
    throw new SchedulerError(
      'badCall',
      `${subject} has no field '${unknown}'; it has ${Object.keys(fields).join(', ')}`,
    );
  for (const [name, rule] of Object.entries(fields)) {
    const [actual, type] = [typeOf(Reflect.get(value ?? {}, name)), rule.replace('?', '')];
    if (actual !== type && !(actual === 'undefined' && rule.endsWith('?')))
      throw new SchedulerError(
        'badCall',
        `${subject} needs '${name}' of type ${type}, not ${actual}`,
      );
  }
}
