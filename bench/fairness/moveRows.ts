import type { JobPlan } from '../../test/simulation/model/changes.ts';
import {
  ALLOWS_EXTRA,
  breakNewPods,
  livePods,
  uidsOf,
  watchFewest,
} from '../../test/simulation/training/moveFixtures.ts';
import { job, nodes, role, type Trial } from '../../test/support/trial.ts';
import { after, type Row } from './row.ts';

const WHOLE_NODE = job('b', 1, { gpus: 8 });
const config = { move: true };

/** Puts one replica of one GPU on each of eight nodes. Their CPUs keep the replicas apart. */
async function scatter(trial: Trial, plan: Partial<JobPlan> = {}) {
  const filler = job('filler', 8, { role: 'a', cpus: 7 });
  await trial.play([...nodes(8, { gpus: 8 }), role('a'), role('b'), filler]);
  await trial.play([job('a', 8, { gpus: 1, spec: ALLOWS_EXTRA, ...plan })]);
  await trial.play([{ kind: 'delete', of: 'service', name: 'filler' }], 40);
  const before = uidsOf(trial.api, 'a').join();
  return {
    fewest: watchFewest(trial.api, 'a'),
    isSame: () => uidsOf(trial.api, 'a').join() === before,
  };
}

export const MOVE_ROWS: readonly Row[] = [
  {
    row: 34,
    situation: 'a service has one GPU on each of 8 nodes; a task needs 8 GPUs (with moves on)',
    right: 'one move; never fewer than 8 ready',
    config,
    async measure(trial) {
      const { fewest } = await scatter(trial);
      const seconds = await trial.timeToRun(WHOLE_NODE);
      const moves = trial.started('a') - 8;
      return {
        seen: `start ${after(seconds)}; ${moves} move; at least ${fewest()} ready`,
        isRight: seconds < Infinity && moves === 1 && fewest() === 8,
      };
    },
  },
  {
    row: 35,
    situation: 'the same, but the replica has no other place',
    right: 'nothing stops; `why` says so',
    config,
    async measure(trial) {
      const { isSame } = await scatter(trial, { hostPort: 80 });
      await trial.play([WHOLE_NODE], 120);
      const why = /moving tasks would not help[^;]*/.exec(trial.why('b'))?.[0];
      return {
        seen: `${isSame() ? 'nothing' : 'a task'} stops; "${why}"`,
        isRight: isSame() && why !== undefined,
      };
    },
  },
  {
    row: 36,
    situation: 'the extra instance of a move never becomes ready',
    right: 'the move is abandoned; the old instance stays',
    config,
    async measure(trial) {
      const { isSame } = await scatter(trial);
      breakNewPods(trial, 'a');
      await trial.play([WHOLE_NODE], 40);
      const seconds = await trial.until(isSame);
      return {
        seen: `only the old instances remain ${after(seconds)}`,
        isRight: seconds < Infinity && trial.started('a') === 9,
      };
    },
  },
  {
    row: 37,
    situation: 'the operator dies in a move, and the waiting job is deleted',
    right: 'no extra instance or hold remains',
    config,
    async measure(trial) {
      const { isSame } = await scatter(trial);
      trial.apply([WHOLE_NODE]);
      const seconds = await trial.until(() => trial.started('a') > 8);
      trial.killOperator();
      await trial.play([{ kind: 'delete', of: 'service', name: 'b' }], 90);
      const holds = trial.operator?.parts().controllers.holds.list().length;
      return {
        seen: `${livePods(trial.api, 'a').length} instances; ${holds} holds`,
        isRight: seconds < Infinity && isSame() && holds === 0,
      };
    },
  },
];
