import type { BackOff } from '../../../common/model/backOff.ts';

/** The pauses of a gang that was stopped because it did not become whole. */
export const GANG_BACK_OFF: BackOff = { firstMs: 30_000, longestMs: 1_800_000 };
