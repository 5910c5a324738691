/**
 * The age above which a watch counts as stale; the alert MezzoWatchStale fires at the same age.
 * A quiet kind may get no bookmarks, so a healthy watch can be silent for minutes.
 */
export const STALE_WATCH_SECONDS = 420;
