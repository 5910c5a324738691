import { describe, expect, test } from '@jest/globals';
import { histories } from '../scenarios/history/moves.ts';
import { type Move, type PlayedMaster, Replay } from '../scenarios/history/replay.ts';
import * as fc from '../support/fastCheck.ts';
import type { ClusterEvent } from '../support/mesosMaster/events.ts';
import { type MasterOptions, MesosMaster } from '../support/mesosMaster/mesosMaster.ts';

const OPTIONS: MasterOptions = {
  mode: 'mezzo',
  minAllocatable: [],
  fairnessExclude: [],
  sorter: 'drf',
  agentOrder: 'random',
  allocationIntervalMs: 1000,
};

/** Wraps a master so that events are altered or dropped. */
function withAlteredEvents(
  master: PlayedMaster,
  heard: (event: ClusterEvent) => ClusterEvent | undefined,
): PlayedMaster {
  return {
    apply(event, nowMs) {
      const instead = heard(event);
      return instead === undefined ? { kind: 'ok', rescinds: [] } : master.apply(instead, nowMs);
    },
    tick: () => master.tick(),
    isDue: () => master.isDue(),
    allocate: (run) => master.allocate(run),
    view: master.view,
  };
}

function replayed(
  moves: readonly Move[],
  options: Partial<MasterOptions> = {},
  plant: (master: PlayedMaster) => PlayedMaster = (master) => master,
  seedOf: (run: number) => number = (run) => run,
): Replay {
  const replay = new Replay(plant(new MesosMaster({ ...OPTIONS, ...options })), { seedOf });
  for (const move of moves) replay.play(move);
  replay.play({ kind: 'advance', seconds: 1 });
  replay.finish();
  return replay;
}

/**
 * Tries up to 200 histories, and returns the first that shows the wanted fault. Returns undefined
 * if none shows it.
 */
function shownBy(
  wanted: string,
  plant: (master: PlayedMaster) => PlayedMaster,
  options: Partial<MasterOptions> = {},
): number | undefined {
  const all = fc.sample(histories, { numRuns: 200, seed: 7 });
  const index = all.findIndex((moves) =>
    replayed(moves, options, plant).faults.some((fault) => fault.startsWith(wanted)),
  );
  return index < 0 ? undefined : index;
}

describe('long random allocator histories', () => {
  test.each<Partial<MasterOptions>>([{}, { sorter: 'random' }, { agentOrder: 'bestFit' }])(
    'never exceed capacity or limits, meet guarantees, and neither leak nor duplicate resources: %j',
    (options) => {
      fc.assert(
        fc.property(histories, (moves) => {
          expect(replayed(moves, options).faults).toEqual([]);
        }),
        { numRuns: 15 },
      );
    },
  );

  test('in mesos mode satisfy every property except sub-role limits, which Mesos does not enforce', () => {
    fc.assert(
      fc.property(histories, (moves) => {
        const { faults } = replayed(moves, { mode: 'mesos' });
        expect(faults.filter((fault) => !fault.startsWith('over limit'))).toEqual([]);
      }),
      { numRuns: 15 },
    );
  });

  test('give the same allocation plans when replayed with the same seeds', () => {
    fc.assert(
      fc.property(histories, (moves) => {
        expect(replayed(moves, { sorter: 'random' }).plans).toEqual(
          replayed(moves, { sorter: 'random' }).plans,
        );
      }),
      { numRuns: 15 },
    );
  });
});

describe('the properties detect injected bugs', () => {
  test('the check of resource totals catches a master that overstates agent capacity', () => {
    const plant = (master: PlayedMaster) =>
      withAlteredEvents(master, (event) =>
        event.kind === 'addAgent' && event.total !== undefined
          ? { ...event, total: { ...event.total, cpus: (event.total['cpus'] ?? 0) + 1 } }
          : event,
      );
    expect(shownBy('over total', plant)).toBeDefined();
  });

  test('the limit check catches a master that enforces only top-level limits', () => {
    expect(shownBy('over limit', (master) => master, { mode: 'mesos' })).toBeDefined();
  });

  test('the guarantee check catches a master that ignores guarantees', () => {
    const plant = (master: PlayedMaster) =>
      withAlteredEvents(master, (event) =>
        event.kind === 'setQuota'
          ? { ...event, guarantees: {}, limits: { cpus: 0, mem: 0 } }
          : event,
      );
    expect(shownBy('guarantee:', plant)).toBeDefined();
  });

  test('the entitlement check catches a master that ignores suppression', () => {
    const plant = (master: PlayedMaster) =>
      withAlteredEvents(master, (event) => (event.kind === 'suppress' ? undefined : event));
    expect(shownBy('not entitled', plant)).toBeDefined();
  });

  test('the leak check catches a master that ignores recovered resources', () => {
    const plant = (master: PlayedMaster) =>
      withAlteredEvents(master, (event) => (event.kind === 'recover' ? undefined : event));
    expect(shownBy('ledger:', plant)).toBeDefined();
  });

  test("the final leak check catches a master that keeps a removed framework's resources", () => {
    const plant = (master: PlayedMaster) =>
      withAlteredEvents(master, (event) => (event.kind === 'removeFramework' ? undefined : event));
    expect(shownBy('leaked on', plant)).toBeDefined();
  });

  test('the determinism check sees different plans for different seeds', () => {
    const differs = fc.sample(histories, { numRuns: 60, seed: 7 }).some(
      (moves) =>
        replayed(moves, { sorter: 'random' }).plans.join('\n') !==
        replayed(
          moves,
          { sorter: 'random' },
          (master) => master,
          (run) => run + 1000,
        ).plans.join('\n'),
    );
    expect(differs).toBe(true);
  });
});
