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
  const forHistories = (check: (moves: readonly Move[]) => void) =>
    fc.assert(fc.property(histories, check), { numRuns: 15 });

  test.each<Partial<MasterOptions>>([{}, { sorter: 'random' }, { agentOrder: 'bestFit' }])(
    'never exceed capacity or limits, meet guarantees, and neither leak nor duplicate resources: %j',
    (options) => {
      forHistories((moves) => {
        expect(replayed(moves, options).faults).toEqual([]);
      });
    },
  );

  test('in mesos mode satisfy every property except sub-role limits, which Mesos does not enforce', () => {
    forHistories((moves) => {
      const { faults } = replayed(moves, { mode: 'mesos' });
      expect(faults.filter((fault) => !fault.startsWith('over limit'))).toEqual([]);
    });
  });

  test('give the same allocation plans when replayed with the same seeds', () => {
    forHistories((moves) => {
      expect(replayed(moves, { sorter: 'random' }).plans).toEqual(
        replayed(moves, { sorter: 'random' }).plans,
      );
    });
  });
});

describe('the properties detect injected bugs', () => {
  test('the limit check catches a master that enforces only top-level limits', () => {
    expect(shownBy('over limit', (master) => master, { mode: 'mesos' })).toBeDefined();
  });

  type Alter = Parameters<typeof withAlteredEvents>[1];
  const ignores =
    (kind: ClusterEvent['kind']): Alter =>
    (event) =>
      event.kind === kind ? undefined : event;
  const addsCpu: Alter = (event) =>
    event.kind === 'addAgent' && event.total !== undefined
      ? { ...event, total: { ...event.total, cpus: (event.total['cpus'] ?? 0) + 1 } }
      : event;
  const starves: Alter = (event) =>
    event.kind === 'setQuota' ? { ...event, guarantees: {}, limits: { cpus: 0, mem: 0 } } : event;

  test.each([
    ['over total', 'overstates agent capacity', addsCpu],
    ['guarantee:', 'ignores guarantees', starves],
    ['not entitled', 'ignores suppression', ignores('suppress')],
    ['ledger:', 'ignores recovered resources', ignores('recover')],
    ['leaked on', "keeps a removed framework's resources", ignores('removeFramework')],
  ])('the check "%s" catches a master that %s', (wanted, _bug, alter) => {
    expect(shownBy(wanted, (master) => withAlteredEvents(master, alter))).toBeDefined();
  });

  test('the determinism check sees different plans for different seeds', () => {
    const plansOf = (moves: readonly Move[], offset: number) =>
      replayed(moves, { sorter: 'random' }, undefined, (run) => run + offset).plans.join('\n');
    const all = fc.sample(histories, { numRuns: 60, seed: 7 });
    expect(all.some((moves) => plansOf(moves, 0) !== plansOf(moves, 1000))).toBe(true);
  });
});
