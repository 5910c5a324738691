import { liveFailure } from '../data/live.ts';
import { Loading } from './states.tsx';

/**
 * Loading indicator for live rows. Hidden after a failure, which the notice above the page
 * explains.
 */
export const LoadingRows = ({ what }: { readonly what: string }) =>
  liveFailure.value === undefined ? <Loading what={what} /> : null;
