/**
 * Age above which the data of a watch are stale: bookmarks come every minute. The alert
 * MezzoWatchStale has the same limit.
 */
export const STALE_SECONDS = 120;
