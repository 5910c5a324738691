import protobuf from 'protobufjs/light.js';
import { MESOS_TABLES } from '../../../common/schema/mesos/proto/tables/mesos.ts';
import { SCHEDULER_TABLES } from '../../../common/schema/mesos/proto/tables/scheduler.ts';
import type {
  EnumTables,
  FieldLine,
  MessageTables,
} from '../../../common/schema/mesos/proto/types.ts';

/**
 * The suite's codec. It uses the library's own maps, enums and conversions, and none of the server's
 * code, which would not detect its own mistakes. The tables are generated from Mesos's descriptors.
 */

export type Json = { readonly [field: string]: unknown };

const MESSAGES: MessageTables = { ...MESOS_TABLES.messages, ...SCHEDULER_TABLES.messages };
const ENUMS: EnumTables = { ...MESOS_TABLES.enums, ...SCHEDULER_TABLES.enums };

/** The library reads a dot as a namespace. */
const flat = (name: string): string => name.replaceAll('.', '_');

/** No field is required and an enum takes any number, so that rules can send invalid calls. */
const root = new protobuf.Root();
for (const [name, values] of Object.entries(ENUMS))
  root.addJSON({ [flat(name)]: { edition: '2023', values } });
for (const [message, table] of Object.entries(MESSAGES)) {
  const fields = Object.entries(table).map(([name, [id, type, label]]) => {
    const shape = label === 'map' ? { keyType: 'string' } : label === 'repeated' && { rule: label };
    return [name, { id, type: flat(type), ...shape }] as const;
  });
  root.addJSON({ [flat(message)]: { edition: 'proto2', fields: Object.fromEntries(fields) } });
}

export function encode(message: string, value: Json): Buffer {
  const type = root.lookupType(flat(message));
  return Buffer.from(type.encode(type.fromObject(value)).finish());
}

/**
 * Decodes a message into its JSON form, skipping unknown fields.
 * Errors: throws if the bytes are not a valid message.
 */
export function decode(message: string, bytes: Buffer): Json {
  const type = root.lookupType(flat(message));
  return type.toObject(type.decode(bytes), { enums: String, bytes: String, longs: Number });
}

const NUMBERS: ReadonlySet<string> = new Set(['double', 'int32', 'uint32', 'int64', 'uint64']);

/**
 * Returns how a message violates its proto (an unknown name, a wrong type or a missing required
 * field), or undefined if it is valid.
 */
export function misfitOf(type: string, value: unknown, path = type): string | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return `${path} is ${JSON.stringify(value)} instead of an object`;
  const fields = new Map(Object.entries(MESSAGES[type] ?? {}));
  for (const [name, [, , label]] of fields)
    if (label === 'required' && (value as Json)[name] === undefined)
      return `${path} lacks the required ${name}`;
  for (const [name, fieldValue] of Object.entries(value)) {
    const field = fields.get(name);
    if (field === undefined) return `${path} has the unknown field ${name}`;
    const misfit = fieldMisfit(field, fieldValue, `${path}.${name}`);
    if (misfit !== undefined) return misfit;
  }
  return undefined;
}

function fieldMisfit([, type, label]: FieldLine, value: unknown, path: string): string | undefined {
  if (label === 'repeated') {
    if (!Array.isArray(value)) return `${path} is not a list`;
    if (value.length === 0) return `${path} is an empty list, which is to be left out`;
  }
  const items: readonly unknown[] =
    label === 'repeated'
      ? (value as readonly unknown[])
      : label === 'map'
        ? Object.values(value as Json)
        : [value];
  for (const item of items) {
    const misfit = itemMisfit(type, item, path);
    if (misfit !== undefined) return misfit;
  }
  return undefined;
}

function itemMisfit(type: string, value: unknown, path: string): string | undefined {
  const wrong = `${path} is ${JSON.stringify(value)}, which is no ${type}`;
  if (type === 'bool') return typeof value === 'boolean' ? undefined : wrong;
  if (NUMBERS.has(type)) return typeof value === 'number' ? undefined : wrong;
  if (type === 'string') return typeof value === 'string' ? undefined : wrong;
  if (type === 'bytes')
    return typeof value === 'string' && /^[A-Za-z0-9+/]*={0,2}$/.test(value) ? undefined : wrong;
  const names = ENUMS[type];
  if (names !== undefined)
    return typeof value === 'string' && Object.hasOwn(names, value) ? undefined : wrong;
  return misfitOf(type, value, path);
}
