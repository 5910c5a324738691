import { invariant } from '../../../model/result.ts';
import type { EnumType, Field, FieldType, MessageType, ScalarType, WireTables } from './types.ts';

const SCALARS: ReadonlySet<string> = new Set<ScalarType>([
  'string',
  'bytes',
  'bool',
  'double',
  'int32',
  'uint32',
  'int64',
  'uint64',
]);

interface OpenMessage {
  readonly name: string;
  readonly byName: Map<string, Field>;
  readonly fields: Field[];
  readonly required: Field[];
}

/**
 * Links tables into message types. Returns a function that looks up a type by message name.
 * Errors: throws on an unknown type name and on a duplicate field number. Both are bugs in a table.
 */
export function linkSchema(parts: readonly WireTables[]): (name: string) => MessageType {
  const messages = parts.flatMap((part) => Object.entries(part.messages));
  const enums = parts.flatMap((part) => Object.entries(part.enums));
  const linked = new Map<string, OpenMessage>();
  for (const [name] of messages)
    linked.set(name, { name, byName: new Map(), fields: [], required: [] });
  const enumTypes = new Map(enums.map(([name, table]) => [name, enumType(table)]));
  const typeOf = (name: string): FieldType => {
    if (SCALARS.has(name)) return { kind: 'scalar', of: name as ScalarType };
    const message = linked.get(name);
    if (message !== undefined) return { kind: 'message', of: message };
    const found = enumTypes.get(name);
    invariant(found !== undefined, `wire type ${name} has a table`);
    return { kind: 'enum', of: found };
  };
  for (const [message, table] of messages) {
    const open = linked.get(message) as OpenMessage;
    for (const [name, [no, type, label = 'optional']] of Object.entries(table)) {
      const isFree = open.fields.every((other) => other.no !== no);
      invariant(isFree, `field number ${no} of ${message} is used once`);
      const field: Field = { name, no, label, type: typeOf(type) };
      open.byName.set(name, field);
      open.fields.push(field);
      if (label === 'required') open.required.push(field);
    }
    open.fields.sort((left, right) => left.no - right.no);
  }
  return (name) => {
    const found = linked.get(name);
    invariant(found !== undefined, `message ${name} has a table`);
    return found;
  };
}

/** Builds an enum type. If several names share a number, decoding returns the first name. */
function enumType(table: { readonly [value: string]: number }): EnumType {
  const names = new Map<number, string>();
  for (const [name, no] of Object.entries(table)) if (!names.has(no)) names.set(no, name);
  return { numbers: new Map(Object.entries(table)), names };
}
