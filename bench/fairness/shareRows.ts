import { ROLES, type RoleObject } from '../../common/schema/mezzoKinds.ts';
import {
  job,
  nodes,
  PRODUCTION,
  quota,
  reclaiming,
  role,
  type Trial,
} from '../../test/support/trial.ts';
import { startFramework } from './framework.ts';
import { after, type Row, TWO_ROLES } from './row.ts';

const HALF = quota('b', { guarantees: { cpus: 24 } });
const WEIGHTED = [role('a'), role('b', { weight: 2 }), role('c', { weight: 4 })];
/** The minimum run time, and three minutes for 24 victims at ten a minute. */
const RECLAIM_SECONDS = 300 + 180;

/** Role a fills the cluster, and role b then wants all of it too. */
async function comesSecond(
  trial: Trial,
  plan: Parameters<typeof job>[2] = {},
  more: Parameters<Trial['apply']>[0] = [],
) {
  await trial.play([...TWO_ROLES, job('a', 96, plan)], 30);
  trial.apply(more);
  const seconds = await trial.timeToRun(job('b', 96, plan), 24);
  await trial.play([], 360);
  const [split, { size }] = [trial.split('a', 'b'), trial.victims];
  return {
    seen: `half ${after(seconds)}; ${split} six minutes later; ${size} tasks stopped`,
    isRight: seconds <= RECLAIM_SECONDS && split === '24:24' && size === 24,
  };
}

export const SHARE_ROWS: readonly Row[] = [
  {
    row: 7,
    situation: 'equal roles with services, one 30 s earlier (FairShare)',
    right: '24:24',
    config: reclaiming('FairShare'),
    measure: (trial) => comesSecond(trial),
  },
  {
    row: 8,
    situation: 'the same with batch tasks of 20 min (FairShare)',
    right: 'half within minutes',
    config: reclaiming('FairShare'),
    measure: (trial) => comesSecond(trial, { runSeconds: 1200 }),
  },
  {
    row: 9,
    situation: 'a guarantee of half arrives at a full cluster (Guarantee)',
    right: 'its half',
    config: reclaiming('Guarantee'),
    measure: (trial) => comesSecond(trial, {}, [HALF]),
  },
  {
    row: 10,
    situation:
      'a framework with a taskSize and a guarantee of half arrives at a full cluster (Guarantee)',
    right: 'its guarantee',
    config: reclaiming('Guarantee'),
    async measure(trial) {
      await trial.play([...TWO_ROLES, job('a', 48)], 30);
      await trial.play([HALF]);
      const running = await startFramework(trial, 'b');
      const seconds = await trial.until(() => running() >= 24);
      await trial.play([], 120);
      const split = `${trial.running('a')}:${running()}`;
      return {
        seen: `half ${after(seconds)}; ${split} two minutes later`,
        isRight: split === '24:24',
      };
    },
  },
  {
    row: 11,
    situation: 'a guarantee of half is unused, and is wanted five minutes later (Guarantee)',
    right: 'lent, and returned',
    config: reclaiming('Guarantee'),
    async measure(trial) {
      await trial.play([...TWO_ROLES, HALF]);
      await trial.play([job('a', 48)], 300);
      const lent = trial.running('a') - 24;
      const seconds = await trial.timeToRun(job('b', 24), 24);
      return {
        seen: `${lent} of 24 lent; returned ${after(seconds)}`,
        isRight: lent === 24 && seconds <= RECLAIM_SECONDS,
      };
    },
  },
  {
    row: 12,
    situation: 'weight 1 asks for everything as production, beside weight 10 (FairShare)',
    right: 'a warning',
    config: reclaiming('FairShare'),
    async measure(trial) {
      await trial.play([
        ...nodes(),
        role('a'),
        role('b', { weight: 10 }),
        job('a', 48, PRODUCTION),
      ]);
      await trial.play([job('b', 48)], 120);
      const { status } = trial.api.get(ROLES, { name: 'a' }) as RoleObject;
      const warning = status?.conditions?.find(({ message }) => message?.includes('production'));
      const text = warning
        ? `${warning.type}=${warning.status}: ${warning.message}`
        : 'no warning on the Role';
      return { seen: `${trial.split('a', 'b')}; ${text}`, isRight: warning !== undefined };
    },
  },
  {
    row: 13,
    situation:
      'weights 1:2:4 with short tasks on 56 CPUs; the last role has children with weights 1:3',
    right: '8:16:8:24',
    async measure(trial) {
      const due = Object.entries({ a: 8, b: 16, 'c-x': 8, 'c-y': 24 });
      await trial.play([...nodes(7), ...WEIGHTED, role('c/x'), role('c/y', { weight: 3 })]);
      await trial.play(
        due.map(([name]) => job(name, 300, { role: name.replace('-', '/'), runSeconds: 30 })),
        50,
      );
      trial.starts.length = 0;
      await trial.play([], 160);
      const part = (name: string): number => (56 * trial.started(name)) / trial.starts.length;
      return {
        seen: `${due.map(([name]) => part(name).toFixed(1)).join(':')} of every 56 starts`,
        isRight: due.every(([name, count]) => Math.abs(part(name) - count) <= 1),
      };
    },
  },
  {
    row: 14,
    situation: 'weights 1:2:4; two nodes of 28 CPUs join',
    right: '8:16:32',
    async measure(trial) {
      await trial.play([...WEIGHTED, job('a', 56), job('b', 56), job('c', 56)]);
      await trial.play(nodes(2, { cpus: 28 }), 20);
      const seen = trial.split('a', 'b', 'c');
      return { seen, isRight: seen === '8:16:32' };
    },
  },
  {
    row: 15,
    situation: 'weights 1:4, and room for one task',
    right: '4:16 starts',
    async measure(trial) {
      await trial.play([...nodes(1, { cpus: 1 }), role('a'), role('b', { weight: 4 })]);
      trial.apply(['a', 'b'].map((name) => job(name, 30, { runSeconds: 30 })));
      await trial.until(() => trial.starts.length >= 20);
      const seen = `${trial.started('a')}:${trial.started('b')} starts`;
      return { seen, isRight: seen === '4:16 starts' };
    },
  },
];
