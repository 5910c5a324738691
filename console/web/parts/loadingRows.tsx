import { liveFailure } from '../data/live.ts';
import { Loading } from './states.tsx';

/**
 * Loading indicator for live rows. It is hidden after a failure, because the banner above the page
 * then explains the error.
 */
export const LoadingRows = ({ what }: { readonly what: string }) =>
  liveFailure.value === undefined ? <Loading what={what} /> : null;
