import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Answer,
  type Call,
  type CommandEntry,
  listOf,
  NO_HEADERS,
  type OptionEntry,
} from './command.ts';
import type { KubeObject } from './objects.ts';
import { streamItem } from './print.ts';
import { referenceTo } from './reference.ts';
import { placeColumns } from './scope.ts';
import { type Column, columnsIn, formatTable, layOut, remark } from './table.ts';
import { printNote } from './terminal.ts';

/** Objects of Kubernetes, and how to show them. */
export interface Listing<T> {
  readonly objects: readonly T[];
  readonly columns: (now: Date) => readonly Column<T>[];
  /** Message for an empty list. */
  readonly none: string;
  /** Returns paragraphs to print below the table. */
  readonly details?: () => Promise<readonly string[]> | readonly string[];
}

type ReadListing<T> = (call: Call) => Promise<Listing<T>>;

/** `--watch` polls, because a list may span several kinds, which kubectl cannot watch together. */
const POLL_SECONDS = 2;

export const LIST_OPTIONS: readonly OptionEntry[] = [
  ['-l, --selector <labels>', 'only objects with these labels, such as app=web,team!=shop'],
  ['-w, --watch', `keeps printing the rows that change; checks every ${POLL_SECONDS} seconds`],
  NO_HEADERS,
];

const emptyText = (none: string, { selector }: Call['options']): string =>
  selector ? `${none} with the labels ${String(selector)}` : none;

async function answerOf<T extends KubeObject>(
  { objects, columns, none, details }: Listing<T>,
  { options, now, style }: Call,
): Promise<Answer> {
  const data = listOf(objects);
  if (options['output'] === 'name') return { text: objects.map(referenceTo).join('\n'), data };
  if (objects.length === 0) return { text: remark(emptyText(none, options), style), data };
  const table = formatTable([...placeColumns(options), ...columns(now)], objects, style);
  const below = style?.hasHeaders === false ? [] : ((await details?.()) ?? []);
  return { text: [table, ...below].join('\n\n'), data };
}

const keyOf = (object: KubeObject): string =>
  referenceTo(object) + (object.metadata.namespace ? ` in ${object.metadata.namespace}` : '');

/** Returns a function that takes successive listings, and returns what to print for each. */
export function changeTracker<T extends KubeObject>(call: Omit<Call, 'cluster' | 'args'>) {
  const { options, style } = call;
  const { output } = options;
  const isData = output === 'json' || output === 'yaml';
  let known = new Map<string, string>();
  let lastHeader = '';
  return ({ objects, columns }: Listing<T>, now: Date) => {
    // Cells are compared at a fixed time, so that a growing age is no change.
    const compared = columnsIn(columns(call.now), style);
    const stateOf = (object: T): string =>
      JSON.stringify(isData ? object : compared.map(([, cell]) => cell(object)));
    const before = known;
    known = new Map(objects.map((object) => [keyOf(object), stateOf(object)]));
    const changed = objects.filter((item) => before.get(keyOf(item)) !== known.get(keyOf(item)));
    const gone = [...before.keys()].filter((key) => !known.has(key));
    if (isData) return { gone, lines: changed.map((object) => streamItem(object, output)) };
    if (output === 'name' || changed.length === 0) return { gone, lines: changed.map(referenceTo) };
    const { header, row } = layOut([...placeColumns(options), ...columns(now)], objects, style);
    const newHeader = header.filter((line) => line !== lastHeader);
    lastHeader = header[0] ?? '';
    return { gone, lines: [...newHeader, ...changed.map(row)] };
  };
}

async function watch<T extends KubeObject>(read: ReadListing<T>, call: Call): Promise<never> {
  const changesIn = changeTracker<T>(call);
  let current = await read(call);
  if (current.objects.length === 0) printNote(emptyText(current.none, call.options));
  for (;;) {
    const { lines, gone } = changesIn(current, new Date());
    for (const line of lines) process.stdout.write(`${line}\n`);
    for (const key of gone) printNote(`${key} is no longer listed`);
    await sleep(POLL_SECONDS * 1_000);
    current = await read(call);
  }
}

/** Builds a command with the options of `kubectl get`. `read` applies `-l` through `inScope`. */
export const listing = <T extends KubeObject>(
  more: readonly OptionEntry[],
  read: ReadListing<T>,
): Pick<CommandEntry, 'options' | 'formats' | 'run'> => ({
  options: [...more, ...LIST_OPTIONS],
  formats: ['name'],
  run: async (call) =>
    await (call.options['watch'] === true ? watch(read, call) : answerOf(await read(call), call)),
});
