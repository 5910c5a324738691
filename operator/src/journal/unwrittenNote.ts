import { type CancelTimer, type Clock, repeat } from '../../../common/ports/clock.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import type { LeaderElection } from '../runtime/leaderElection.ts';
import { gapEntry, type JournalGap } from './journalGap.ts';

/**
 * Lease annotation that describes the journal entries that would be lost if the leader exited at
 * this moment.
 */
const ANNOTATION = 'mezzo.dev/journal-unwritten';
/** How many of those entries are in the leader's checkpoint, from which the next leader writes them. */
const SAVED_ANNOTATION = 'mezzo.dev/journal-saved';
const CHECK_MS = 5_000;

export interface UnwrittenNoteOptions {
  readonly clock: Clock;
  /** Name of this process. */
  readonly scheduler: string;
  readonly lease: Pick<LeaderElection, 'note' | 'noted'>;
  /** Records a journal entry. Must not throw or block. */
  readonly record: (entry: JournalEntry) => void;
  readonly unwritten: () => JournalGap | undefined;
  /** Counts the unwritten entries that are in the checkpoint. */
  readonly saved: () => number;
}

/**
 * Writes to the lease how many of the leader's journal entries are still unwritten. A new leader
 * that finds this annotation records those entries as lost, unless they are in the checkpoint.
 */
export class UnwrittenNote {
  readonly #options: UnwrittenNoteOptions;
  /**
   * The gap left by a previous leader. Cleared once the journal contains the entry about that gap.
   */
  #left: JournalGap | undefined;
  #noted = { text: '', saved: '' };
  #cancel: CancelTimer = () => undefined;

  constructor(options: UnwrittenNoteOptions) {
    this.#options = options;
  }

  /** Must only be called while this process is the leader. */
  start(): void {
    const { clock, scheduler, lease, record } = this.#options;
    const [text = '', saved = ''] = [lease.noted(ANNOTATION), lease.noted(SAVED_ANNOTATION)];
    this.#noted = { text, saved };
    this.#left = withoutSaved(gapIn(text), saved);
    if (this.#left !== undefined) {
      const why = `up to ${this.#left.lost} were still unconfirmed when the previous operator exited`;
      // The previous operator may have written them after its last note.
      record({
        ...gapEntry(this.#left, why, scheduler),
        message: `entries may be missing: ${why}`,
      });
    }
    this.#cancel = repeat(clock, CHECK_MS, () => this.update());
  }

  stop(): void {
    this.#cancel();
  }

  /** Writes the current journal gap to the lease. */
  update(): void {
    const { lease, unwritten, scheduler } = this.#options;
    const own = unwritten();
    if (own === undefined) this.#left = undefined;
    const text = own === undefined ? '' : textOf(joined(own, this.#left));
    const count = own === undefined ? 0 : this.#options.saved();
    const saved = count === 0 ? '' : `${count} entries of ${scheduler}`;
    if (text !== this.#noted.text) lease.note(ANNOTATION, text);
    if (saved !== this.#noted.saved) lease.note(SAVED_ANNOTATION, saved);
    this.#noted = { text, saved };
  }
}

function withoutSaved(gap: JournalGap | undefined, saved: string): JournalGap | undefined {
  const [, count, scheduler] = /^([0-9]{1,9}) entries of (\S+)$/.exec(saved) ?? [];
  if (gap === undefined || gap.scheduler !== scheduler) return gap;
  const lost = gap.lost - Number(count);
  return lost > 0 ? { ...gap, lost } : undefined;
}

const joined = (own: JournalGap, left: JournalGap | undefined): JournalGap =>
  left === undefined
    ? own
    : { ...own, sinceMs: Math.min(own.sinceMs, left.sinceMs), lost: own.lost + left.lost };

const textOf = ({ lost, scheduler, sinceMs, untilMs }: JournalGap): string =>
  `${lost} entries of ${scheduler} from ${timeOf(sinceMs)} to ${timeOf(untilMs)}`;

const timeOf = (ms: number): string => new Date(ms).toISOString();

/** Parses the output of `textOf`. Returns undefined for any other text. */
function gapIn(text: string): JournalGap | undefined {
  const [, lost = '', scheduler = '', since = '', until = ''] =
    /^([0-9]{1,9}) entries of (\S+) from (\S+) to (\S+)$/.exec(text) ?? [];
  const [sinceMs, untilMs] = [Date.parse(since), Date.parse(until)];
  if (Number.isNaN(sinceMs) || Number.isNaN(untilMs)) return undefined;
  return { scheduler, sinceMs, untilMs, lost: Number(lost) };
}
