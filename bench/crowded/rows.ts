import type { Figures } from './measurement.ts';
import type { SituationName } from './situations.ts';

export type Play = (situation: SituationName, size: number) => Figures;

/** A figure's name, its value, and the most that is right. */
export type Result = readonly [name: string, value: number, most?: number];

const perStart = (figures: Figures, call: string): number =>
  (figures.calls[call] ?? 0) / figures.started;
const costRatio = (figures: Figures, base: Figures): number =>
  figures.threadMs / figures.started / (base.threadMs / base.started);

/** Each row plays its situations, and compares them. */
export const ROWS = {
  backlog(play) {
    const [apart, together] = [play('backlog', 1_000), play('ten-jobs', 1_000)];
    return [
      ['a start with 1,000 waiting Jobs ÷ with their Pods in ten', costRatio(apart, together), 2],
      ['PodSet updates per start', perStart(apart, 'update podsets'), 8],
    ];
  },
  'long-backlog'(play) {
    const { ended, started, busyPercent, left } = play('backlog', 10_000);
    return [
      ['ends per start with 10,000 waiting Jobs', ended / started, 1.25],
      ['Jobs without a reason', left, 0],
      ['thread busy, in %', busyPercent],
    ];
  },
  zone(play) {
    const [stuck, cleared] = [play('zone', 1_000), play('zone-cleared', 1_000)];
    return [
      ['leases lost after the loss of a third of 1,000 nodes', stuck.leasesLost, 0],
      ['longest block ÷ that without the lost Pods', stuck.blockMs / cleared.blockMs, 2],
      ['longest block, in ms', stuck.blockMs],
    ];
  },
  gang(play) {
    const { seconds, started, left, evicted } = play('gang', 512);
    return [
      ['seconds until a gang of 512 runs', left === 0 ? seconds : Infinity, 150],
      ['other Pods that started', started - (512 - left), 0],
      ['evictions', evicted, 8 * 512],
    ];
  },
  rollouts(play) {
    const figures = play('rollouts', 200);
    return [
      ['reads of a Deployment per replaced Pod', perStart(figures, 'get deployments'), 3],
      ['unfinished rollouts', figures.left, 0],
    ];
  },
  pools: (play) => [
    ['a start with 300 roles ÷ with 30', costRatio(play('pools', 300), play('pools', 30)), 2],
  ],
  gangs: (play) => [
    ['a start with 200 waiting gangs ÷ with 20', costRatio(play('gangs', 200), play('gangs', 20))],
  ],
  moves(play) {
    const [large, small] = [play('moves', 1_000), play('moves', 100)];
    return [
      ['a start after moves on 1,000 nodes ÷ on 100', costRatio(large, small)],
      ['Jobs that got no whole node', large.left + small.left, 0],
    ];
  },
  'what-if': (play) =>
    Object.entries(play('what-if', 5_000).answerMs ?? {}).map(([question, ms]) => [
      `ms to answer for ${question}`,
      ms,
    ]),
  preview(play) {
    const {
      processorSeconds = Infinity,
      peakMb = Infinity,
      victims = 0,
    } = play('preview', 500).preview ?? {};
    return [
      ['processor seconds to preview a weight with 500 nodes', processorSeconds, 60],
      ['peak memory, in MB', peakMb, 600],
      ['evictions that it names', victims],
    ];
  },
} as const satisfies Record<string, (play: Play) => readonly Result[]>;
