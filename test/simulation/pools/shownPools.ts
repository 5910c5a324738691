import { createMetrics } from '../../../operator/src/views/metrics.ts';
import { runCommand } from '../../compat/runCommand.ts';
import { startOperatorIn } from '../../support/testOperator.ts';
import { TWO_POOLS } from '../../support/twoPools.ts';
import { QueueWorld } from '../queueWorld.ts';

type Step = keyof typeof TWO_POOLS;

/** Runs the operator through steps of `TWO_POOLS`, and returns readers of what users see. */
export async function shownPools(steps = Object.keys(TWO_POOLS) as readonly Step[]) {
  const world = new QueueWorld({});
  const { api, clock } = world;
  const operator = await startOperatorIn(api, clock, {});
  for (const step of steps) {
    TWO_POOLS[step](api);
    await clock.advance(10_000);
  }
  await clock.advance(10_000);
  return {
    world,
    api,
    clock,
    mezzo: async (...words: string[]) => (await runCommand({ api, clock, url: '' }, words)).text,
    scrape: () => {
      const { sliced: _needsTime, ...views } = operator.views;
      return createMetrics().render(views);
    },
  };
}
