import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS, type AdhocJobObject } from '../../common/schema/mezzoKinds.ts';
import { NAMESPACE } from '../../test/simulation/jobs.ts';
import type { Change, JobPlan } from '../../test/simulation/model/changes.ts';
import { job, nodes, quota, reclaiming, role, type Trial } from '../../test/support/trial.ts';
import { exactly } from './poolRows.ts';
import { type Row } from './row.ts';

const HOUR = 3600;
const CLUSTER = [role('a'), role('b'), ...nodes(8, { cpus: 64, gpus: 8 })];

/** Jobs of role a that always want `count` times four tasks. These run from `seconds` to twice as long. */
export const backlog = (count: number, seconds: number, plan: Partial<JobPlan> = {}): Change[] =>
  Array.from({ length: count }, (_item, at) =>
    job(`small-${at}`, 1000, {
      role: 'a',
      gpus: 4,
      runSeconds: Math.round(seconds * (1 + at / count)),
      spec: { parallelism: 4 },
      ...plan,
    }),
  );

/** A gang of role b, whose members need a node each. */
export const wideGang = (name: string, minCount: number, plan: Partial<JobPlan>): Change =>
  job(name, minCount, {
    role: 'b',
    gpus: 8,
    ...(plan.isGuest
      ? { annotations: { 'mezzo.dev/gang-size': `${minCount}` } }
      : { spec: { gang: { minCount } } }),
    ...plan,
  });

/** Returns the GPUs of the running Pods of the jobs whose names have this prefix. */
export const gpusOf = ({ api }: Trial, prefix: string): number =>
  (api.list(PODS, {}).items as readonly Pod[])
    .filter(
      ({ metadata, status }) =>
        status?.phase === 'Running' && metadata.labels?.['app']?.startsWith(prefix),
    )
    .reduce(
      (sum, { spec }) => sum + Number(spec.containers[0]?.resources?.limits?.['nvidia.com/gpu']),
      0,
    );

export const statusOf = ({ api }: Trial, name: string) =>
  (api.get(ADHOC_JOBS, { namespace: NAMESPACE, name }) as AdhocJobObject).status ?? {};

/** Lets time pass, and returns the average GPUs of the small and of the wide jobs. */
export async function averageGpus(trial: Trial, seconds: number) {
  const average = { small: 0, wide: 0 };
  for (let left = seconds; left > 0; left -= 30) {
    await trial.play([], 30);
    for (const kind of ['small', 'wide'] as const)
      average[kind] += (gpusOf(trial, kind) * 30) / seconds;
  }
  return average;
}

const percent = (part: number, whole: number): number => Math.round((100 * part) / whole);

export const BURST_ROWS: readonly Row[] = [
  {
    row: 46,
    situation: 'time 1: of 64 GPUs, a has a backlog of small jobs and b one gang of 48',
    right: 'the gang succeeds within an hour, without an eviction; 85 % of the GPUs are busy',
    config: reclaiming('FairShare'),
    async measure(trial) {
      await trial.play([...CLUSTER, ...backlog(5, 180)], 40);
      trial.apply([wideGang('wide', 6, { runSeconds: 600 })]);
      const { small, wide } = await averageGpus(trial, HOUR);
      const [{ finished = 'none' }, busy] = [statusOf(trial, 'wide'), percent(small + wide, 64)];
      return {
        seen: `${finished} finished; ${trial.victims.size} evictions; ${busy} % busy`,
        isRight: finished === '0-5' && trial.victims.size === 0 && busy >= 85,
      };
    },
  },
  {
    row: 47,
    situation: 'time 2: as 46, but b has a backlog of such gangs, of 10 minutes each',
    right: 'over 12 hours each role has 40 to 60 % of the GPU hours used',
    config: reclaiming('FairShare'),
    async measure(trial) {
      await trial.play([...CLUSTER, ...backlog(5, 600)], 40);
      const used = { small: 0, wide: 0 };
      for (let [step, gangs] = [0, 0]; step < 72; step += 1) {
        const started = trial.starts.filter((name) => name.startsWith('wide')).length / 6;
        while (gangs < started + 3)
          trial.apply([wideGang(`wide-${gangs++}`, 6, { runSeconds: 600 })]);
        const { small, wide } = await averageGpus(trial, 600);
        used.small += small / 72;
        used.wide += wide / 72;
      }
      const part = percent(used.wide, used.small + used.wide);
      return {
        seen: `${100 - part}:${part}; ${trial.victims.size} evictions; ${percent(used.small + used.wide, 64)} % busy`,
        isRight: part >= 40 && part <= 60,
      };
    },
  },
  exactly({
    row: 48,
    situation: 'time 3: as 46, but the gang runs for an hour, after a had everything for a day',
    right: '0-5 finished; 0 evictions',
    async see(trial) {
      await trial.play([...CLUSTER, job('a', 8, { gpus: 8, runSeconds: 24 * HOUR })], 24 * HOUR);
      await trial.play(backlog(5, 300), 60);
      await trial.play([wideGang('wide', 6, { runSeconds: HOUR })], 1.5 * HOUR);
      return `${statusOf(trial, 'wide').finished} finished; ${trial.victims.size} evictions`;
    },
  }),
  exactly({
    row: 49,
    situation: 'time 4: as 46, but a is guaranteed 32',
    right: 'a runs 64; the guarantee of role a leaves too little',
    async see(trial) {
      await trial.play(
        [...CLUSTER, quota('a', { guarantees: { gpus: 32 } }), ...backlog(5, 311)],
        40,
      );
      trial.apply([wideGang('wide', 6, { runSeconds: 600 })]);
      const { small } = await averageGpus(trial, HOUR / 2);
      const why = statusOf(trial, 'wide').pending?.summary ?? '';
      return `a runs ${Math.round(small)}; ${/the guarantee [^;]*/.exec(why)?.[0] ?? why}`;
    },
  }),
];
