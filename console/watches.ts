/**
 * Age above which a watch's data counts as stale. A healthy watch gets a bookmark every minute. The
 * alert MezzoWatchStale uses the same limit.
 */
export const STALE_SECONDS = 120;
