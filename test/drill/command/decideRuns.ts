// The decisions of `npm run drill`: which drills run, which passes are recorded, and what it prints.

export interface DrillRow {
  /** What a pass proves. */
  readonly claim: string;
  /** Its usual duration with the default arguments, once its programs and images are cached. */
  readonly minutes: number;
  readonly isInRelease: boolean;
  /** Options that come before those of the command line, which can override them. */
  readonly defaultArgs?: readonly string[];
}

type DrillTable<Name extends string> = Readonly<Record<Name, DrillRow>>;

/** The commit on which each drill last passed, by the drill's name. */
export type Passes = { readonly [name: string]: string };

export interface Run<Name extends string = string> {
  readonly name: Name;
  readonly args: readonly string[];
  /**
   * - `inSet`: it is skipped if it has passed on the present code, and its pass is recorded.
   * - `byName`: it always runs, and its pass is recorded.
   * - `withOtherArgs`: it may prove less than the drill's claim, so its pass is not recorded.
   */
  readonly asked: 'inSet' | 'byName' | 'withOtherArgs';
}

type Request<Name extends string> =
  | { readonly kind: 'list' }
  | { readonly kind: 'mistake'; readonly message: string }
  | { readonly kind: 'run'; readonly runs: readonly Run<Name>[] };

const SETS = new Map<string, (row: DrillRow) => boolean>([
  ['--release', ({ isInRelease }) => isInRelease],
  ['--all', () => true],
]);

/** Reads the command line. */
export function decideRequest<Name extends string>(
  table: DrillTable<Name>,
  [first, ...rest]: readonly string[],
): Request<Name> {
  if (first === undefined || first === '--help') return { kind: 'list' };
  const names = Object.keys(table) as Name[];
  const isInSet = SETS.get(first);
  if (isInSet !== undefined) {
    if (rest.length > 0) return { kind: 'mistake', message: `${first} takes no further arguments` };
    const runs = names
      .filter((name) => isInSet(table[name]))
      .map((name): Run<Name> => ({ name, args: table[name].defaultArgs ?? [], asked: 'inSet' }));
    return { kind: 'run', runs };
  }
  const name = names.find((known) => known === first);
  if (name === undefined)
    return { kind: 'mistake', message: `There is no drill "${first}". npm run drill lists them.` };
  const { defaultArgs = [] } = table[name];
  const isDefault = rest.length === 0 || rest.join(' ') === defaultArgs.join(' ');
  const run: Run<Name> = isDefault
    ? { name, args: defaultArgs, asked: 'byName' }
    : { name, args: [...defaultArgs, ...rest], asked: 'withOtherArgs' };
  return { kind: 'run', runs: [run] };
}

/**
 * Returns the commit to record for a run that has passed, if any. `before` and `after` are the
 * commits that were checked out at its start and its end, or undefined for a tree with changes.
 */
export function decideCommitToRecord(
  { asked }: Run,
  before: string | undefined,
  after: string | undefined,
): string | undefined {
  return asked !== 'withOtherArgs' && before === after ? before : undefined;
}

export type Outcome =
  | { readonly kind: 'passed'; readonly minutes: number; readonly isRecorded: boolean }
  | { readonly kind: 'failed'; readonly minutes: number }
  | { readonly kind: 'passedBefore' }
  | { readonly kind: 'notRun' };

export const decideExitCode = (outcomes: readonly Outcome[]): 0 | 1 =>
  outcomes.every(({ kind }) => kind === 'passed' || kind === 'passedBefore') ? 0 : 1;

export function describeOutcome(outcome: Outcome): string {
  switch (outcome.kind) {
    case 'passed':
      return `passed in ${outcome.minutes.toFixed(1)} min${outcome.isRecorded ? '' : ', not recorded'}`;
    case 'failed':
      return `FAILED after ${outcome.minutes.toFixed(1)} min`;
    case 'passedBefore':
      return 'has already passed on this code';
    case 'notRun':
      return 'NOT RUN, because the command was interrupted';
  }
}

/** Returns the usage and the table of drills. */
export function describeDrills(table: DrillTable<string>, passes: Passes): string {
  const sets = [...SETS].map(([flag, isInSet]) => {
    const rows = Object.values(table).filter(isInSet);
    const total = rows.reduce((sum, { minutes }) => sum + minutes, 0);
    return [`npm run drill -- ${flag}`, `${rows.length} drills, ${total} minutes`];
  });
  const drills = Object.entries(table).map(([name, row]) => [
    [name, ...(row.defaultArgs ?? [])].join(' '),
    String(row.minutes),
    row.isInRelease ? 'yes' : '',
    passes[name]?.slice(0, 9) ?? '',
    row.claim,
  ]);
  return [
    columns([['npm run drill -- NAME [ARG…]', 'one drill'], ...sets]),
    columns([['NAME', 'MINUTES', 'RELEASE', 'LAST PASS', 'CLAIM'], ...drills]),
  ].join('\n\n');
}

/** Aligns the cells of the rows. */
export function columns(rows: readonly (readonly string[])[]): string {
  const widthOf = (column: number): number =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const lines = rows.map((row) => row.map((cell, at) => cell.padEnd(widthOf(at))).join('  '));
  return lines.map((line) => line.trimEnd()).join('\n');
}
