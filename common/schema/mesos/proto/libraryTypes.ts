import protobuf from 'protobufjs/light.js';
import type { Field, FieldType, MessageType } from './types.ts';

/** Mesos's files are proto2, which lets a text be any bytes. Mezzo requires UTF-8. */
const DIALECT = { edition: 'proto2', options: { features: { utf8_validation: 'VERIFY' } } };

const built = new Map<MessageType, protobuf.Type>();

/**
 * Returns the `protobufjs` type that reads and writes a message. It is built on first use.
 *
 * The type describes only the wire format: every field is optional, an enum is a number, and a map
 * is a list of entries with a `key` and a `value`. The library's own maps skip an unknown field in
 * an entry, its writer drops an unknown enum name, and its errors name no path. So `decodeProto` and
 * `encodeProto` apply those rules.
 */
export function libraryType(type: MessageType): protobuf.Type {
  let found = built.get(type);
  if (found === undefined) {
    const nested: Definitions = {};
    const name = define({ kind: 'message', of: type }, nested);
    found = protobuf.Root.fromJSON({ nested }).lookupType(name);
    built.set(type, found);
  }
  return found;
}

type Definitions = { [name: string]: protobuf.IType };

/** Adds a type and all types that it uses to `definitions`, and returns its name there. */
function define(type: FieldType, definitions: Definitions): string {
  if (type.kind !== 'message') return type.kind === 'enum' ? 'int32' : type.of;
  // The library reads a dot as a namespace.
  const name = type.of.name.replaceAll('.', '_');
  if (name in definitions) return name;
  const fields: protobuf.IType['fields'] = {};
  definitions[name] = { ...DIALECT, fields };
  for (const field of type.of.fields) fields[field.name] = defineField(field, definitions);
  return name;
}

function defineField({ no, label, type }: Field, definitions: Definitions): protobuf.IField {
  const name = define(type, definitions);
  if (label !== 'map') return { id: no, type: name, ...(label === 'repeated' && { rule: label }) };
  const fields = { key: { id: 1, type: 'string' }, value: { id: 2, type: name } };
  definitions[`EntryOf_${name}`] = { ...DIALECT, fields };
  return { id: no, type: `EntryOf_${name}`, rule: 'repeated' };
}
