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

/** The messages that the operator reads and writes; only these, and those they contain, get a table. */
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

/** What Mesos added after its last release. Source: Mesos `include/mesos/v1/mesos.proto` of 2024. */
const LATER: { readonly [name: string]: { readonly [value: string]: number } } = {
  'CapabilityInfo.Capability': { PERFMON: 1038, BPF: 1039, CHECKPOINT_RESTORE: 1040 },
  'MasterInfo.Capability.Type': { QUOTA_V2: 3 },
};

type Fields = ReadonlyMap<string, FieldLine>;

interface ProtoFile {
  /** `scheduler` of `mesos/v1/scheduler/scheduler.proto`. */
  readonly name: string;
  readonly source: string;
  readonly messages: ReadonlyMap<string, Fields>;
  readonly enums: ReadonlyMap<string, ReadonlyMap<string, number>>;
}

export interface WireTableFile {
  readonly name: string;
  readonly text: string;
}

/** One file of tables per proto file of Mesos. */
export function wireTableFiles(): readonly WireTableFile[] {
  const bytes = readFileSync(join(import.meta.dirname, 'mesos-1.11.0.desc'));
  const files = readDescriptors(bytes).map(protoFile);
  const used = reached(files);
  return files.map((file) => ({ name: `${file.name}.ts`, text: textOf(file, used) }));
}

function protoFile({ name: source, package: scope, ...file }: FileDescriptor): ProtoFile {
  const messages = new Map<string, Fields>();
  const enums = new Map<string, ReadonlyMap<string, number>>();
  const addEnum = (one: EnumDescriptor, prefix: string): void => {
    const name = shortName(prefix + one.name);
    const values = one.value.map((value): [string, number] => [value.name, value.number]);
    enums.set(name, new Map([...values, ...Object.entries(LATER[name] ?? {})]));
  };
  const addMessage = (one: MessageDescriptor, prefix: string): void => {
    if (one.options?.map_entry === true) return;
    const inner = `${prefix}${one.name}.`;
    messages.set(
      shortName(prefix + one.name),
      new Map((one.field ?? []).map((field) => [field.name, fieldLine(field, one)])),
    );
    for (const nested of one.nested_type ?? []) addMessage(nested, inner);
    for (const nested of one.enum_type ?? []) addEnum(nested, inner);
  };
  for (const one of file.message_type ?? []) addMessage(one, `${scope}.`);
  for (const one of file.enum_type ?? []) addEnum(one, `${scope}.`);
  const name = source.slice(source.lastIndexOf('/') + 1, -'.proto'.length);
  return { name, source, messages, enums };
}

/** A map is a list of a message made for it, with the value as its second field. */
function fieldLine(field: FieldDescriptor, { nested_type = [] }: MessageDescriptor): FieldLine {
  const entry = nested_type.find(
    (one) => one.options?.map_entry === true && field.type_name?.endsWith(`.${one.name}`) === true,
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

function reached(files: readonly ProtoFile[]): ReadonlySet<string> {
  const messages = new Map(files.flatMap((file) => [...file.messages]));
  const found = new Set(ROOTS);
  // Iterating over a set includes what is added meanwhile.
  for (const name of found)
    for (const [, type] of messages.get(name)?.values() ?? []) found.add(type);
  return found;
}

function textOf({ name, source, ...file }: ProtoFile, used: ReadonlySet<string>): string {
  const section = <T>(
    title: string,
    all: ReadonlyMap<string, ReadonlyMap<string, T>>,
  ): string[] => {
    const wanted = [...all].filter(([one]) => used.has(one));
    const lines = wanted.flatMap(([one, rows]) => [
      `    ${keyOf(one)}: {`,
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
    ? `[${row.map((one) => (typeof one === 'string' ? `'${one}'` : String(one))).join(', ')}]`
    : String(row);
