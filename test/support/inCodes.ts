import { EVICTION_RULE_WORDS } from '../../common/explain/evictionRules.ts';
import { NOTE_WORDING } from '../../common/explain/frameworkNotes.ts';
import { KILL_WORDS, STOP_WORDS } from '../../common/explain/stops.ts';
import { UPDATE_WORDS } from '../../common/explain/updates.ts';
import { VETO_SENTENCES } from '../../common/explain/vetoes.ts';
import { WAIT_WORDING } from '../../common/explain/waits/describeWait.ts';

const asFunction = (code: string) => () => code;

/** Each table of wording, with the entry that says only its code. */
const TABLES: readonly (readonly [object, (code: string) => unknown])[] = [
  [WAIT_WORDING, asFunction],
  [NOTE_WORDING, asFunction],
  [STOP_WORDS, asFunction],
  [KILL_WORDS, asFunction],
  [UPDATE_WORDS, asFunction],
  [VETO_SENTENCES, (code) => [code]],
  [EVICTION_RULE_WORDS, (code) => ({ title: code, sentence: code })],
];

/** Runs `work` while every sentence in the tables of `common/explain` is replaced by its code. */
export async function inCodes<Result>(work: () => Promise<Result>): Promise<Result> {
  const originals = TABLES.map(([table]) => [table, { ...table }] as const);
  for (const [table, entryFor] of TABLES)
    for (const code of Object.keys(table)) Object.assign(table, { [code]: entryFor(code) });
  try {
    return await work();
  } finally {
    for (const [table, original] of originals) Object.assign(table, original);
  }
}
