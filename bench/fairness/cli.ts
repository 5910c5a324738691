/** Plays fixed situations with the whole operator in simulated time, and prints how each ends. */

import { Trial } from '../../test/support/trial.ts';
import { COUNT, report, runBenchmark } from '../harness.ts';
import { BROKEN_NODE_ROWS } from './brokenNodeRows.ts';
import { BURST_ROWS } from './burstRows.ts';
import { DEVICE_ROWS } from './deviceRows.ts';
import { GANG_ROWS } from './gangRows.ts';
import { MOVE_ROWS } from './moveRows.ts';
import { OWNER_ROWS } from './ownerRows.ts';
import { PACKING_ROWS } from './packingRows.ts';
import { POOL_ROWS } from './poolRows.ts';
import { PREEMPTION_ROWS } from './preemptionRows.ts';
import { QUEUE_ROWS } from './queueRows.ts';
import { SHARE_ROWS } from './shareRows.ts';
import { STUCK_ROWS } from './stuckRows.ts';
import { USAGE_HISTORY_ROWS } from './usageHistoryRows.ts';
import { USER_ROWS } from './userRows.ts';

const ROWS = [
  ...PREEMPTION_ROWS,
  ...MOVE_ROWS,
  ...BROKEN_NODE_ROWS,
  ...SHARE_ROWS,
  ...USAGE_HISTORY_ROWS,
  ...QUEUE_ROWS,
  ...USER_ROWS,
  ...PACKING_ROWS,
  ...GANG_ROWS,
  ...OWNER_ROWS,
  ...BURST_ROWS,
  ...STUCK_ROWS,
  ...DEVICE_ROWS,
  ...POOL_ROWS,
].toSorted((left, right) => left.row - right.row);

await runBenchmark({
  name: 'fairness',
  description: `Measures in simulated time how a cluster is shared in ${ROWS.length} situations.`,
  flags: {
    row: { type: COUNT, help: 'Measure only the situation with this number.' },
    from: { type: COUNT, default: 1, help: 'Skip the situations before this one.' },
  },
  async measure(flags) {
    const rows = ROWS.filter(({ row }) => row === (flags.row ?? row) && row >= flags.from);
    if (rows.length === 0) throw new Error(`choose a row from 1 to ${ROWS.length}`);
    const results = [];
    for (const { row, situation, right, config, hasGuests, measure } of rows) {
      report(`row ${row} of ${ROWS.length}`);
      const trial = new Trial(config, hasGuests);
      const { seen, isRight } = await measure(trial);
      trial.close([]);
      results.push({ row, situation, seen, right, isRight });
    }
    return results;
  },
});
