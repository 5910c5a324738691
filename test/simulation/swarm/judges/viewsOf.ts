import { entitlements } from '../../sharing/entitlements.ts';
import { readingsOf } from '../../sharing/readings.ts';
import type { View } from '../../sharing/standings.ts';
import type { Rest } from './restScene.ts';
import { withExtremeFactors } from './usageHistory.ts';

/** Returns, for each reading of a pool's shares, a view for each extreme of usage history. */
export const viewsOf = (rest: Rest, pool: string): readonly (readonly View[])[] =>
  readingsOf(rest.scene, pool).map(({ scene, demand }) =>
    withExtremeFactors({ ...rest, scene }).map((each) => ({
      scene,
      entitled: entitlements(each, demand),
    })),
  );
