import { CONFIG_MAPS, EVENTS } from '../../common/schema/kubeKinds.ts';
import type { Change } from '../../test/simulation/model/changes.ts';
import { configFor } from '../../test/simulation/swarm/stageFor.ts';
import { job, nodes, quota, role, type Trial } from '../../test/support/trial.ts';
import { exactly } from './poolRows.ts';
import { type Row } from './row.ts';

/** The half-life in seconds. It stands for a day, because a simulated week takes many minutes. */
const DAY = 3600;
const SCALED = '(the half-life of a day is scaled to an hour)';
const SHORT_DAY = 900;
const BRIEF = '(the half-life of a day is scaled to 15 minutes)';
/** Fair shares take ten tasks a minute. */
const RECLAIM_SECONDS = 200;
const configWith = (halfLifeSeconds: number) =>
  configFor({
    reclaim: 'FairShare',
    afterSeconds: 2,
    minRunSeconds: 10,
    halfLifeSeconds,
  });

const gpuNodes = (model: string) => nodes(5, { name: model, cpus: 64, gpus: 8, labels: { model } });
const backlog = (name: string, plan = {}) => job(name, 40, { gpus: 1, ...plan });
const CLUSTER = [...gpuNodes('h100'), role('a'), role('b')];
const pool = (name: string): Change => ({
  kind: 'create',
  of: 'pool',
  name,
  spec: { selector: { model: name } },
});

const playWeek = (trial: Trial, day = DAY, ...more: Change[]) =>
  trial.play([...CLUSTER, ...more, backlog('a')], 7 * day);

async function splitAfter(trial: Trial, seconds: number, ...changes: Change[]): Promise<string> {
  await trial.play(changes, seconds);
  return trial.split('a', 'b');
}

const isNear = (splits: readonly string[], parts: readonly number[]): boolean =>
  parts.every((part, at) =>
    [part - 1, part, part + 1].some((a) => splits[at] === `${a}:${40 - a}`),
  );

export const USAGE_HISTORY_ROWS: readonly Row[] = [
  {
    row: 50,
    situation: `time 5: a had all 40 GPUs for a week, and now b has a backlog too ${SCALED}`,
    right: '8:32, a day later 16:24, after four days 20:20, each ±1',
    config: configWith(DAY),
    async measure(trial) {
      await playWeek(trial);
      const splits = [
        await splitAfter(trial, RECLAIM_SECONDS, backlog('b')),
        await splitAfter(trial, DAY),
        await splitAfter(trial, 3 * DAY),
      ];
      return { seen: splits.join(', '), isRight: isNear(splits, [8, 16, 20]) };
    },
  },
  exactly({
    row: 51,
    situation: `time 6: as time 5; the operator is killed, and then again with its ConfigMap ${SCALED}`,
    right: 'no change; 20:20 with an event',
    config: configWith(DAY),
    async see(trial) {
      await playWeek(trial);
      const before = await splitAfter(trial, RECLAIM_SECONDS, backlog('b'));
      trial.killOperator();
      const kept = await splitAfter(trial, 60);
      trial.killOperator();
      for (const { metadata } of Array.from(trial.api.all(CONFIG_MAPS)))
        trial.api.delete(CONFIG_MAPS, metadata);
      const lost = await splitAfter(trial, RECLAIM_SECONDS);
      const hasEvent = JSON.stringify([...trial.api.all(EVENTS)]).includes('PastUseLost');
      return `${kept === before ? 'no change' : kept}; ${lost} with ${hasEvent ? 'an' : 'no'} event`;
    },
  }),
  exactly({
    row: 52,
    situation: `time 7: as time 5, but a is guaranteed 16; first b wants nothing ${BRIEF}`,
    right: '40:0, then 16:24',
    config: configWith(SHORT_DAY),
    async see(trial) {
      await playWeek(trial, SHORT_DAY, quota('a', { guarantees: { gpus: '16' } }));
      return `${trial.split('a', 'b')}, then ${await splitAfter(trial, RECLAIM_SECONDS, backlog('b'))}`;
    },
  }),
  exactly({
    row: 61,
    situation: `time 7: as time 5, but a's week was in another pool ${BRIEF}`,
    right: '20:20',
    config: configWith(SHORT_DAY),
    async see(trial) {
      const old = backlog('old', { role: 'a', nodeSelector: { model: 't4' } });
      await trial.play(
        [...CLUSTER, ...gpuNodes('t4'), pool('h100'), pool('t4'), old],
        7 * SHORT_DAY,
      );
      const both = ['a', 'b'].map((name) => backlog(name, { nodeSelector: { model: 'h100' } }));
      return await splitAfter(trial, RECLAIM_SECONDS, ...both);
    },
  }),
  exactly({
    row: 53,
    situation: `time 8: weights 3:1, and both have backlogs for four days ${BRIEF}`,
    right: '30:10, 0 later victims',
    config: configWith(SHORT_DAY),
    async see(trial) {
      await trial.play([...gpuNodes('h100'), role('a', { weight: 3 }), role('b')]);
      await trial.play([backlog('a'), backlog('b')], SHORT_DAY / 24);
      const early = trial.victims.size;
      return `${await splitAfter(trial, 4 * SHORT_DAY)}, ${trial.victims.size - early} later victims`;
    },
  }),
];
