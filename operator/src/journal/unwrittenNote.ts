import { type CancelTimer, type Clock, repeat } from '../../../common/ports/clock.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import type { LeaderElection } from '../runtime/leaderElection.ts';
import { gapEntry, type JournalGap } from './journalGap.ts';

/** On the lease: the entries that the journal would lack if the leader ended now. */
const ANNOTATION = 'mezzo.dev/journal-unwritten';
const CHECK_MS = 5_000;

export interface UnwrittenNoteOptions {
  readonly clock: Clock;
  /** Name of this process. */
  readonly scheduler: string;
  readonly lease: Pick<LeaderElection, 'note' | 'noted'>;
  /** Must neither throw nor wait. */
  readonly record: (entry: JournalEntry) => void;
  readonly unwritten: () => JournalGap | undefined;
}

/**
 * Notes on the lease how many entries of the leader are not written yet. A leader that finds the note of a former one records
 * these as lost.
 */
export class UnwrittenNote {
  readonly #options: UnwrittenNoteOptions;
  /** What a former leader has left, until the journal has the entry about it. */
  #left: JournalGap | undefined;
  #noted = '';
  #cancel: CancelTimer = () => undefined;

  constructor(options: UnwrittenNoteOptions) {
    this.#options = options;
  }

  /** Assumes that this process leads. */
  start(): void {
    const { clock, scheduler, lease, record } = this.#options;
    this.#noted = lease.noted(ANNOTATION) ?? '';
    this.#left = gapIn(this.#noted);
    if (this.#left !== undefined) {
      const why = `up to ${this.#left.lost} not written when their operator ended`;
      record(gapEntry(this.#left, why, scheduler));
    }
    this.#cancel = repeat(clock, CHECK_MS, () => this.update());
  }

  stop(): void {
    this.#cancel();
  }

  /** Notes it as it is now. */
  update(): void {
    const { lease, unwritten } = this.#options;
    const own = unwritten();
    if (own === undefined) this.#left = undefined;
    const text = own === undefined ? '' : textOf(joined(own, this.#left));
    if (text === this.#noted) return;
    this.#noted = text;
    lease.note(ANNOTATION, text);
  }
}

const joined = (own: JournalGap, left: JournalGap | undefined): JournalGap =>
  left === undefined
    ? own
    : { ...own, sinceMs: Math.min(own.sinceMs, left.sinceMs), lost: own.lost + left.lost };

const textOf = ({ lost, scheduler, sinceMs, untilMs }: JournalGap): string =>
  `${lost} entries of ${scheduler} from ${timeOf(sinceMs)} to ${timeOf(untilMs)}`;

const timeOf = (ms: number): string => new Date(ms).toISOString();

/** Undefined for all but such a text. */
function gapIn(text: string): JournalGap | undefined {
  const [, lost = '', scheduler = '', since = '', until = ''] =
    /^([0-9]{1,9}) entries of (\S+) from (\S+) to (\S+)$/.exec(text) ?? [];
  const [sinceMs, untilMs] = [Date.parse(since), Date.parse(until)];
  if (Number.isNaN(sinceMs) || Number.isNaN(untilMs)) return undefined;
  return { scheduler, sinceMs, untilMs, lost: Number(lost) };
}
