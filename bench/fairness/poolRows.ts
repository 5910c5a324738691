import { PLACEHOLDER_LABEL } from '../../common/model/labels.ts';
import { PODS, PRIORITY_CLASSES } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { QUOTAS, type QuotaObject } from '../../common/schema/mezzoKinds.ts';
import type { Change, JobPlan } from '../../test/simulation/model/changes.ts';
import { job, nodes, quota, reclaiming, role, type Trial } from '../../test/support/trial.ts';
import { after, type Row } from './row.ts';

const pool = (name: string, order: number, more = {}): Change => ({
  kind: 'create',
  of: 'pool',
  name,
  spec: { selector: { model: name }, order, ...more },
});
const nodesOf = (model: string, count: number, cpus = 64) =>
  nodes(count, { name: model, cpus, gpus: 8, labels: { model } });

const ROLES = [role('a'), role('b')];
/** These nodes have more CPUs, so kube-scheduler prefers them. */
const H100 = [...nodesOf('h100', 2, 256), pool('h100', 20)];
/** h100 has 16 GPUs, and t4, with the lower order, has 48. */
const MIXED = [...ROLES, ...H100, ...nodesOf('t4', 6), pool('t4', 10)];
const FAIR = reclaiming('FairShare');
/** Longer than a task must run and another must wait before reclaim. */
const REST_SECONDS = 420;

const gpuJob = (name: string, count: number, plan: Partial<JobPlan> = {}) =>
  job(name, count, { gpus: 1, ...plan });
const on = (model: string) => ({ nodeSelector: { model } });

const podsOf = ({ api }: Trial) => api.list(PODS, {}).items as readonly Pod[];

/** Returns where the Pods of a job run, as in `4 h100 + 6 t4`. */
function modelsOf(trial: Trial, name: string): string {
  const models = podsOf(trial)
    .filter(
      ({ metadata, status }) => metadata.labels?.['app'] === name && status?.phase === 'Running',
    )
    .map(({ spec }) => spec.nodeName?.split('-')[0] ?? '');
  const counts = Map.groupBy(models.sort(), (model) => model);
  return Array.from(counts, ([model, { length }]) => `${length} ${model}`).join(' + ') || 'none';
}

/** Returns the model that the first term of a placeholder asks for. */
function askedModel(trial: Trial): string | undefined {
  const placeholder = podsOf(trial).find(({ metadata }) => metadata.labels?.[PLACEHOLDER_LABEL]);
  const required =
    placeholder?.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const rules = required?.nodeSelectorTerms[0]?.matchExpressions;
  return rules?.find(({ key, operator }) => key === 'model' && operator === 'In')?.values?.join();
}

/** Returns a row that is right if `see` returns the text of `right`. */
export const exactly = ({
  see,
  ...row
}: Omit<Row, 'measure'> & { readonly see: (trial: Trial) => Promise<string> }): Row => ({
  config: FAIR,
  ...row,
  async measure(trial) {
    const seen = await see(trial);
    return { seen, isRight: seen === row.right };
  },
});

export const POOL_ROWS: readonly Row[] = [
  exactly({
    row: 24,
    situation: 'a runs 16 tasks on h100, and b wants 16 there; t4 is idle',
    right: '8:8, 8 victims',
    async see(trial) {
      await trial.play([...MIXED, gpuJob('a', 16, on('h100'))]);
      await trial.play([gpuJob('b', 16, on('h100'))], REST_SECONDS);
      return `${trial.split('a', 'b')}, ${trial.victims.size} victims`;
    },
  }),
  exactly({
    row: 25,
    situation: 'b is guaranteed 8 on h100, runs 8 on t4, and asks for 8 on h100, which a fills',
    right: '8 h100; 8 t4 after 8 starts',
    config: reclaiming('Guarantee'),
    async see(trial) {
      await trial.play([
        ...MIXED,
        quota('b', { pools: [{ name: 'h100', guarantees: { gpus: 8 } }] }),
      ]);
      await trial.play([
        gpuJob('a', 16, on('h100')),
        gpuJob('cheap', 8, { role: 'b', ...on('t4') }),
      ]);
      if (trial.running('a') < 16) return 'a could not borrow the guarantee';
      await trial.play([gpuJob('b', 8, on('h100'))], REST_SECONDS);
      return `${modelsOf(trial, 'b')}; ${modelsOf(trial, 'cheap')} after ${trial.started('cheap')} starts`;
    },
  }),
  exactly({
    row: 26,
    situation:
      "a's work for any GPU ran on h100 before t4 existed; b needs h100; then a gets a limit of 0 there",
    right: 'a 8 h100 + 8 t4, b 8 h100, told of a limit; then a 16 t4, b 16 h100',
    async see(trial) {
      await trial.play([...ROLES, ...H100, gpuJob('a', 16)]);
      await trial.play(
        [...nodesOf('t4', 6), pool('t4', 10), gpuJob('b', 16, on('h100'))],
        REST_SECONDS,
      );
      const models = () => `a ${modelsOf(trial, 'a')}, b ${modelsOf(trial, 'b')}`;
      const told = trial.why('b').includes('a limit in pool h100') ? 'a limit' : trial.why('b');
      const shared = `${models()}, told of ${told}`;
      await trial.play(
        [quota('a', { force: true, pools: [{ name: 'h100', limits: { gpus: 0 } }] })],
        REST_SECONDS,
      );
      return `${shared}; then ${models()}`;
    },
  }),
  exactly({
    row: 27,
    situation: 'limits of 4 on h100 and 10 in all; 20 tasks list h100, then t4',
    right: '4 h100 + 6 t4; names limit 10, limit 4',
    async see(trial) {
      const pools = [{ name: 'h100', limits: { gpus: 4 } }];
      await trial.play([...MIXED, quota('a', { limits: { gpus: 10 }, pools })]);
      await trial.play([gpuJob('a', 20, { pools: ['h100', 't4'] })], 30);
      return `${modelsOf(trial, 'a')}; names ${trial
        .why('a')
        .match(/limit \d+/g)
        ?.sort()
        .join(', ')}`;
    },
  }),
  exactly({
    row: 28,
    situation: 'the limit of a Deployment on h100 is 0, and kube-scheduler ignores nominations',
    right: '48 t4; 50 Pods created',
    hasGuests: true,
    async see(trial) {
      if (trial.guests) trial.guests.scheduler.ignoresNomination = () => true;
      await trial.play([...MIXED, quota('a', { pools: [{ name: 'h100', limits: { gpus: 0 } }] })]);
      await trial.play([gpuJob('a', 50, { isGuest: true })], 60);
      return `${modelsOf(trial, 'a')}; ${trial.starts.length} Pods created`;
    },
  }),
  exactly({
    row: 29,
    situation: 'a gang of 16 GPUs fits only across both pools',
    right: 'none run; says "one pool"',
    async see(trial) {
      const production = { role: 'b', tier: 'production', gpus: 8 } as const;
      await trial.play([
        ...MIXED,
        job('dear', 1, { ...production, ...on('h100') }),
        job('cheap', 5, { ...production, ...on('t4') }),
      ]);
      await trial.play([gpuJob('a', 16, { spec: { gang: { minCount: 16 } } })], 60);
      return `${modelsOf(trial, 'a')} run; says "${/one pool/.exec(trial.why('a'))?.[0] ?? trial.why('a')}"`;
    },
  }),
  {
    row: 30,
    situation: 't4 has a fallback time of 120 s and gets no node; 20 tasks need more than h100 has',
    right: 'placeholders ask for t4, then h100; 16 start after 120 s',
    config: { ...FAIR, placeholders: { priorityClass: 'low', image: 'pause', maxPods: 100 } },
    async measure(trial) {
      trial.api.create(PRIORITY_CLASSES, { metadata: { name: 'low' } });
      await trial.play([...ROLES, ...H100, pool('t4', 10, { fallbackSeconds: 120 })]);
      await trial.play([gpuJob('a', 20, { pools: ['t4', 'h100'] })], 30);
      const first = askedModel(trial);
      const seconds = 30 + (await trial.until(() => trial.running('a') === 16));
      await trial.play([], 30);
      const asked = `${first}, then ${askedModel(trial)}`;
      return {
        seen: `placeholders ask for ${asked}; 16 start ${after(seconds)}`,
        isRight: asked === 't4, then h100' && seconds >= 120 && seconds <= 125,
      };
    },
  },
  exactly({
    row: 31,
    situation: 'a Quota names a Pool that is deleted while 8 tasks run there',
    right: 'PoolNotFound; 8 h100 after 8 starts',
    async see(trial) {
      await trial.play([...MIXED, quota('a', { pools: [{ name: 'h100', limits: { gpus: 8 } }] })]);
      await trial.play([gpuJob('a', 8, { pools: ['h100'] })]);
      await trial.play([{ kind: 'delete', of: 'pool', name: 'h100' }], REST_SECONDS);
      const { status } = trial.api.get(QUOTAS, { name: 'a' }) as QuotaObject;
      const ready = status?.conditions?.find(({ type }) => type === 'Ready');
      return `${ready?.reason}; ${modelsOf(trial, 'a')} after ${trial.started('a')} starts`;
    },
  }),
];
