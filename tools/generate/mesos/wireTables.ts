import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { invariant } from '../../../common/model/result.ts';
import type { FieldLine } from '../../../common/schema/mesos/proto/types.ts';
import {
  type EnumDescriptor,
  type FieldDescriptor,
  type FileDescriptor,
  type MessageDescriptor,
  readDescriptors,
} from './descriptors.ts';

/**
 * The messages that the operator reads and writes. Tables are generated only for these and for the
 * types they contain.
 */
const ROOTS = [
  'scheduler.Call',
  'scheduler.Event',
  'executor.Call',
  'executor.Event',
  'master.Call',
  'master.Response',
  'master.Event',
];

const SCALARS: { readonly [type: number]: string } = {
  1: 'double',
  3: 'int64',
  4: 'uint64',
  5: 'int32',
  8: 'bool',
  9: 'string',
  12: 'bytes',
  13: 'uint32',
};
const LABELS: { readonly [label: number]: FieldLine[2] } = { 2: 'required', 3: 'repeated' };

/**
 * Enum values that Mesos added after its last release.
 * Source: Mesos `include/mesos/v1/mesos.proto` of 2024.
 */
const UNRELEASED_ENUM_VALUES: { readonly [name: string]: { readonly [value: string]: number } } = {
  'CapabilityInfo.Capability': { PERFMON: 1038, BPF: 1039, CHECKPOINT_RESTORE: 1040 },
  'MasterInfo.Capability.Type': { QUOTA_V2: 3 },
};

type Fields = ReadonlyMap<string, FieldLine>;

interface ProtoFile {
  /** Base name of the file, such as `scheduler` for `mesos/v1/scheduler/scheduler.proto`. */
  readonly name: string;
  readonly source: string;
  readonly messages: ReadonlyMap<string, Fields>;
  readonly enums: ReadonlyMap<string, ReadonlyMap<string, number>>;
}

export interface WireTableFile {
  readonly name: string;
  readonly text: string;
}

/** Generates one file of tables for each Mesos proto file. */
export function wireTableFiles(): readonly WireTableFile[] {
  const bytes = readFileSync(join(import.meta.dirname, 'mesos-1.11.0.desc'));
  const files = readDescriptors(bytes).map(protoFile);
  const used = reachableTypes(files);
  return files.map((file) => ({ name: `${file.name}.ts`, text: textOf(file, used) }));
}

function protoFile({ name: source, package: scope, ...file }: FileDescriptor): ProtoFile {
  const messages = new Map<string, Fields>();
  const enums = new Map<string, ReadonlyMap<string, number>>();
  const addEnum = (descriptor: EnumDescriptor, prefix: string): void => {
    const name = shortName(prefix + descriptor.name);
    const values = descriptor.value.map((value): [string, number] => [value.name, value.number]);
    enums.set(name, new Map([...values, ...Object.entries(UNRELEASED_ENUM_VALUES[name] ?? {})]));
  };
  const addMessage = (descriptor: MessageDescriptor, prefix: string): void => {
    if (descriptor.options?.map_entry === true) return;
    const inner = `${prefix}${descriptor.name}.`;
    messages.set(
      shortName(prefix + descriptor.name),
      new Map((descriptor.field ?? []).map((field) => [field.name, fieldLine(field, descriptor)])),
    );
    for (const nested of descriptor.nested_type ?? []) addMessage(nested, inner);
    for (const nested of descriptor.enum_type ?? []) addEnum(nested, inner);
  };
  for (const message of file.message_type ?? []) addMessage(message, `${scope}.`);
  for (const enumType of file.enum_type ?? []) addEnum(enumType, `${scope}.`);
  const name = source.slice(source.lastIndexOf('/') + 1, -'.proto'.length);
  return { name, source, messages, enums };
}

/** Protobuf represents a map as a repeated entry message whose second field is the value. */
function fieldLine(field: FieldDescriptor, { nested_type = [] }: MessageDescriptor): FieldLine {
  const entry = nested_type.find(
    (nested) =>
      nested.options?.map_entry === true && field.type_name?.endsWith(`.${nested.name}`) === true,
  );
  const value = entry?.field?.[1];
  if (value !== undefined) return [field.number, typeOf(value), 'map'];
  const label = LABELS[field.label];
  return label === undefined ? [field.number, typeOf(field)] : [field.number, typeOf(field), label];
}

function typeOf({ type, type_name: name }: FieldDescriptor): string {
  const known = name === undefined ? SCALARS[type] : shortName(name.slice(1));
  invariant(known !== undefined, `protobuf type ${type} is known`);
  return known;
}

const shortName = (name: string): string => name.replace(/^mesos\.v1\./, '');

function reachableTypes(files: readonly ProtoFile[]): ReadonlySet<string> {
  const messages = new Map(files.flatMap((file) => [...file.messages]));
  const found = new Set(ROOTS);
  // Iterating over a Set also visits the items added during the iteration.
  for (const name of found)
    for (const [, type] of messages.get(name)?.values() ?? []) found.add(type);
  return found;
}

function textOf({ name, source, ...file }: ProtoFile, used: ReadonlySet<string>): string {
  const section = <T>(
    title: string,
    all: ReadonlyMap<string, ReadonlyMap<string, T>>,
  ): string[] => {
    const wanted = [...all].filter(([typeName]) => used.has(typeName));
    const lines = wanted.flatMap(([typeName, rows]) => [
      `    ${keyOf(typeName)}: {`,
      ...[...rows].map(([key, row]) => `      ${keyOf(key)}: ${valueOf(row)},`),
      '    },',
    ]);
    return lines.length === 0 ? [`  ${title}: {},`] : [`  ${title}: {`, ...lines, '  },'];
  };
  return [
    '// Generated by `npm run generate` from the descriptors of Apache Mesos 1.11.0, Apache License 2.0.',
    "import type { WireTables } from '../types.ts';",
    '',
    `/** Source: Mesos \`${source}\`. */`,
    `export const ${name.toUpperCase()}_TABLES = {`,
    ...section('messages', file.messages),
    ...section('enums', file.enums),
    '} as const satisfies WireTables;',
    '',
  ]
    .join('\n')
    .replaceAll(/\{\n +\}/g, '{}');
}

const keyOf = (name: string): string => (/^\w+$/.test(name) ? name : `'${name}'`);

const valueOf = (row: unknown): string =>
  Array.isArray(row)
    ? `[${row.map((item) => (typeof item === 'string' ? `'${item}'` : String(item))).join(', ')}]`
    : String(row);
