import { percentText } from './numbers.ts';

export const FAIR_SHARE_HINT =
  'What the role is due at the present demand, in the same resource as its share. Reclaim goes by the fair share';

/** Formats a share of the cluster, which a new leader may not know yet. */
export const clusterShareText = (share: number | null | undefined): string =>
  typeof share === 'number' ? percentText(share) : '–';
