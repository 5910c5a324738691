import type { ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { jobSpec } from './fullCluster.ts';

export const HOPELESS_PER_JOB = 10;
export const LARGEST_AGENT_CPUS = 21;
/** A role whose limit is one CPU. */
export const LIMITED = 'limited';

interface Obstacle {
  readonly spec: (team: string, index: number) => object;
  /** Matches `status.pending.summary` if it names this obstacle. */
  readonly reason: RegExp;
}

const OBSTACLES: readonly Obstacle[] = [
  { spec: (team) => jobSpec(team, LARGEST_AGENT_CPUS + 1), reason: /even when empty/ },
  { spec: () => jobSpec(LIMITED, 2), reason: /limit of role|is at its limit/ },
  {
    spec: (team, index) => ({
      ...jobSpec(team, 2),
      constraints: [{ attribute: 'zone', operator: 'In', values: [`nowhere-${index}`] }],
    }),
    reason: /constraint on zone/,
  },
  // The victims of an agent are not enough.
  {
    spec: (team, index) => jobSpec(team, LARGEST_AGENT_CPUS - index / 1000),
    reason: /none of \d+ nodes fits/,
  },
];

/** Returns the spec of the job `hopeless-INDEX`, which can never run. */
export const hopelessSpec = (team: string, index: number): object => ({
  ...OBSTACLES[index % OBSTACLES.length]?.spec(team, index),
  instances: HOPELESS_PER_JOB,
});

export function hasTrueReason({ metadata, status }: ServiceJobObject): boolean {
  const index = Number(metadata.name.split('-')[1]);
  return OBSTACLES[index % OBSTACLES.length]?.reason.test(status?.pending?.summary ?? '') === true;
}
