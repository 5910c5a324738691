import type { Rest } from '../observed/restScene.ts';
import { entitlements } from './entitlements.ts';
import { readingsOf } from './readings.ts';
import type { View } from './standings.ts';
import { withExtremeFactors } from './usageHistory.ts';

/** Returns, for each reading of a pool's shares, a view for each extreme of usage history. */
export const viewsOf = (rest: Rest, pool: string): readonly (readonly View[])[] =>
  readingsOf(rest.scene, pool).map(({ scene, demand }) =>
    withExtremeFactors({ ...rest, scene }).map((each) => ({
      scene,
      entitled: entitlements(each, demand),
    })),
  );
