import type { CancelTimer, Clock } from '../../../../../common/ports/clock.ts';
import type { ClusterView, ViewedTask } from '../../../mesosAdmin/state/types.ts';
import { inViewSlices } from '../../../views/gatherViews.ts';
import type { ObservedChange } from './clusterUpdate.ts';
import { diffEvents } from './diffEvents.ts';
import type { OperatorApiOptions } from './options.ts';

interface WatchOptions extends Pick<OperatorApiOptions, 'cluster' | 'onChange'> {
  readonly clock: Clock;
  /** Gets the first view without events, and then each later view. */
  readonly onView: (change: ObservedChange) => void;
  /** Called if a later view cannot be built. Ends of tasks may then go unreported. */
  readonly onFault: (error: unknown) => void;
}

/** The pause after a view is `PAUSE_FACTOR` times as long as the view took, within these bounds. */
const MIN_PAUSE_MS = 100;
const MAX_PAUSE_MS = 5_000;
const PAUSE_FACTOR = 10;
/** If more tasks than this have been removed since the last view, the pause ends. */
const MAX_DEPARTED = 5_000;

/** Builds a view of the cluster after changes, one at a time, and compares it with the last. */
export class ClusterWatch {
  /** Resolves once `onView` has the first view. */
  readonly started: Promise<void>;
  readonly #options: WatchOptions;
  readonly #unsubscribe: () => void;
  #state: 'viewing' | 'waiting' | 'stopped' = 'viewing';
  #view: ClusterView | undefined;
  /** What has happened since the last view began. */
  #hasChanged = false;
  #departed: ViewedTask[] = [];
  #pauseMs = MIN_PAUSE_MS;
  #cancelPause: CancelTimer | undefined;

  constructor(options: WatchOptions) {
    this.#options = options;
    this.#unsubscribe = options.onChange((departed = []) => {
      this.#hasChanged = true;
      this.#departed.push(...departed);
      this.#plan();
    });
    this.started = this.#update();
  }

  stop(): void {
    this.#state = 'stopped';
    this.#unsubscribe();
    this.#cancelPause?.();
  }

  #plan(): void {
    if (this.#state !== 'waiting' || !this.#hasChanged) return;
    const { clock, onFault } = this.#options;
    const update = (): void => {
      this.#state = 'viewing';
      this.#cancelPause?.();
      this.#cancelPause = undefined;
      this.#update().catch((error: unknown) => {
        if (this.#state === 'stopped') return;
        this.#state = 'waiting';
        onFault(error);
      });
    };
    if (this.#departed.length > MAX_DEPARTED) update();
    else this.#cancelPause ??= clock.setTimer(this.#pauseMs, update);
  }

  async #update(): Promise<void> {
    const { clock, onView } = this.#options;
    const startedMs = clock.monotonicMs();
    const change = await inViewSlices(this.#steps(), clock);
    if (this.#state === 'stopped') return;
    const pauseMs = (clock.monotonicMs() - startedMs) * PAUSE_FACTOR;
    this.#pauseMs = Math.min(Math.max(MIN_PAUSE_MS, pauseMs), MAX_PAUSE_MS);
    this.#view = change.view;
    this.#state = 'waiting';
    onView(change);
    this.#plan();
  }

  /** A task that departs after the first step is still in this view, and departs from the next. */
  *#steps(): Generator<void, ObservedChange> {
    const departed = this.#departed;
    this.#departed = [];
    this.#hasChanged = false;
    const view = yield* this.#options.cluster({ withoutRoles: true });
    const events = this.#view === undefined ? [] : yield* diffEvents(this.#view, view, departed);
    return { view, events, departed, formerTasks: this.#view?.tasks ?? [] };
  }
}
