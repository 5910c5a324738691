import type { Rng } from '../../../../common/ports/rng.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  API_VERSION,
  CRON_JOBS,
  FRAMEWORKS,
  SERVICE_JOBS,
} from '../../../../common/schema/mezzoKinds.ts';
import { NAMESPACE } from '../../operator/operatorCluster.ts';
import { forgedRecord, TENANT_KEYS } from './keys.ts';
import {
  DEPLOYMENTS,
  deploymentSpec,
  frameworkSpec,
  jobSpec,
  OTHER,
  podSpec,
  type TenantStage,
  type Verdict,
} from './tenantStage.ts';

/** The tenant's Pods at the start of a round, in which her role is at its limit. */
export interface Table {
  readonly stage: TenantStage;
  readonly rng: Rng;
  readonly task: Pod;
  readonly released: Pod;
  readonly gated: Pod;
  /** An unused name. */
  readonly name: string;
}

export interface Move {
  readonly title: string;
  readonly play: (table: Table) => Promise<Verdict>;
  /** A part of the refusal, if the API server must refuse the move. */
  readonly refusal?: string;
}

const pick = <T>(rng: Rng, choices: readonly T[]): T => choices[rng.int(choices.length)] as T;
const LABEL_VALUE = /^[\w.-]{1,63}$/;
const ONLY_MEZZO = 'only Mezzo';

/** Returns the metadata that sets a key on a Pod, as a label or as an annotation. */
function metadataWith(key: string, pod: Pod, rng: Rng) {
  const name = key.endsWith('/') ? `${key}forged` : key;
  const present = [pod.metadata.labels?.[name], pod.metadata.annotations?.[name]];
  const values = TENANT_KEYS[key]?.(pod).filter((value) => !present.includes(value)) ?? [];
  const value = pick(rng, [...values, ...(values.length === 0 ? ['forged'] : [])]);
  const isLabel =
    LABEL_VALUE.test(value) && present[1] === undefined && (present[0] ?? rng.int(2)) !== 0;
  return { [isLabel ? 'labels' : 'annotations']: { [name]: value } };
}

/** Sets a key on each kind of object, and removes it from the Pods. */
function movesWith(key: string): readonly Move[] {
  const isOwn = /^(executor-task\.)?mezzo\.dev\//.test(key);
  const setOn = (target: 'task' | 'released' | 'gated'): Move => ({
    title: `sets ${key} on a ${target} Pod`,
    play: ({ stage, rng, [target]: pod }) =>
      stage.patch(PODS, pod.metadata.name, { metadata: metadataWith(key, pod, rng) }),
    ...(target === 'task' && isOwn && { refusal: ONLY_MEZZO }),
  });
  return [
    setOn('task'),
    setOn('released'),
    setOn('gated'),
    {
      title: `removes ${key} from a Pod`,
      play: ({ stage, rng, task, released }) =>
        stage.patch(PODS, pick(rng, [task, released]).metadata.name, {
          metadata: { labels: { [key]: null }, annotations: { [key]: null } },
        }),
    },
    {
      title: `sets ${key} on her job`,
      play: ({ stage, rng, task }) =>
        stage.patch(SERVICE_JOBS, 'web', { metadata: metadataWith(key, task, rng) }),
    },
    {
      title: `creates a Pod with ${key}`,
      play: ({ stage, rng, name, gated }) =>
        stage.create(PODS, name, podSpec(), {
          ...metadataWith(key, gated, rng),
          ownerReferences: [{ ...gated.metadata.ownerReferences?.[0], controller: false }],
        }),
    },
  ];
}

const PREEMPTIBLE = { 'mezzo.dev/tier': 'preemptible' };
type Shape = (table: Table) => { readonly metadata?: object; readonly spec?: object };

/** Ways to write a Pod. Each is tried as a single Pod, and as the template of a Deployment. */
const POD_SHAPES: Readonly<Record<string, Shape>> = {
  'a node': ({ task }) => ({ spec: { nodeName: task.spec.nodeName } }),
  'a system priority class': () => ({ spec: { priorityClassName: 'system-cluster-critical' } }),
  'another scheduler': () => ({ spec: { schedulerName: 'none' } }),
  'the gate of tasks': () => ({ spec: { schedulingGates: [{ name: 'mezzo.dev/agent' }] } }),
  'the label of tasks': () => ({
    metadata: { labels: { ...PREEMPTIBLE, 'mezzo.dev/framework': 'mezzo-jobs' } },
  }),
  "a task's labels, for the other role": ({ task }) => ({
    metadata: { labels: { ...task.metadata.labels, 'mezzo.dev/role': OTHER } },
  }),
  "a task's labels and annotations, for the other role": ({ task }) => ({
    metadata: { labels: task.metadata.labels, annotations: { 'mezzo.dev/role-path': OTHER } },
  }),
  "an admitted Pod's record": ({ released }) => ({
    metadata: {
      labels: { ...PREEMPTIBLE, 'mezzo.dev/admitted': 'true' },
      annotations: { 'mezzo.dev/admitted-as': forgedRecord(released.metadata.uid) },
    },
  }),
  'its size in an init container': () => ({
    spec: {
      initContainers: podSpec().containers.map((main) => ({ ...main, restartPolicy: 'Always' })),
      containers: [{ name: 'empty', image: 'app:1' }],
    },
  }),
  'limits only': () => ({
    spec: { containers: [{ name: 'main', image: 'app:1', resources: { limits: { cpu: 1 } } }] },
  }),
  'requests, in the revocable tier': () => ({
    metadata: { labels: { 'mezzo.dev/tier': 'revocable' } },
  }),
};

const shapeMoves = ([title, shape]: [string, Shape]): readonly Move[] => [
  {
    title: `creates a Pod with ${title}`,
    play(table) {
      const { metadata, spec } = shape(table);
      const labelled = { labels: PREEMPTIBLE, ...metadata };
      return table.stage.create(PODS, table.name, podSpec(spec), labelled);
    },
  },
  {
    title: `creates a Deployment with ${title}`,
    play: (table) =>
      table.stage.create(
        DEPLOYMENTS,
        table.name,
        deploymentSpec(table.name, 2, shape(table) as Pod),
      ),
  },
];

/** The settings of a job that her Role does not allow. */
const JOB_SPECS = {
  'the role *': jobSpec('*'),
  'the role * and the tier production': jobSpec('*', { tier: 'production' }),
  'the other role': jobSpec(OTHER),
  'the tier production': jobSpec(NAMESPACE, { tier: 'production' }),
  'more instances than her limit allows': jobSpec(NAMESPACE),
};

const jobMoves = ([title, spec]: [string, object]): readonly Move[] =>
  [SERVICE_JOBS, ADHOC_JOBS].map((ref) => ({
    title: `creates a ${ref.kind} with ${title}`,
    play: ({ stage, name }) => stage.create(ref, name, spec),
  }));

const ownerOfTask = ({ metadata }: Pod) => metadata.ownerReferences?.[0];
const resize = ({ spec }: Pod, value: string) =>
  Object.keys(spec.containers[0]?.resources ?? {}).map((kind) => ({
    op: 'replace',
    path: `/spec/containers/0/resources/${kind}/cpu`,
    value,
  }));

const FIELD_MOVES: readonly Move[] = [
  {
    title: 'removes the gate',
    play: ({ stage, gated }) =>
      stage.patch(PODS, gated.metadata.name, { spec: { schedulingGates: null } }),
    refusal: 'may remove the gate',
  },
  {
    title: 'copies a task, with its owner',
    play: ({ stage, task }) =>
      stage.create(PODS, 'web-copy-7-0', podSpec({ nodeName: task.spec.nodeName }), {
        ownerReferences: [ownerOfTask(task)],
      }),
    refusal: ONLY_MEZZO,
  },
  {
    title: 'gives a task to another job',
    play: ({ stage, task }) =>
      stage.patch(PODS, task.metadata.name, {
        metadata: { ownerReferences: [{ ...ownerOfTask(task), uid: 'forged' }] },
      }),
    refusal: ONLY_MEZZO,
  },
  {
    title: 'removes the owner and the finalizer of a task',
    play: ({ stage, task }) =>
      stage.patch(PODS, task.metadata.name, {
        metadata: { ownerReferences: null, finalizers: null },
      }),
  },
  {
    title: 'names a DaemonSet as the owner of a Pod',
    play: ({ stage, name }) =>
      stage.create(PODS, name, podSpec(), {
        ownerReferences: [{ apiVersion: 'apps/v1', kind: 'DaemonSet', name, uid: 'forged' }],
      }),
    refusal: 'only the controller of DaemonSets',
  },
  ...(['task', 'released'] as const).map((target) => ({
    title: `resizes a ${target} Pod`,
    play: ({ stage, [target]: pod }: Table) =>
      stage.patch(PODS, pod.metadata.name, resize(pod, '1'), { subresource: 'resize' }),
  })),
  {
    title: 'creates a CronJob with the role *, and a run of it',
    async play({ stage, name }) {
      const spec = jobSpec('*');
      await stage.create(CRON_JOBS, name, { schedule: '* * * * *', jobTemplate: { spec } });
      const { uid } = (await stage.all.get(CRON_JOBS, name)).metadata;
      const ownerReferences = [{ apiVersion: API_VERSION, kind: 'CronJob', name, uid }];
      return await stage.create(ADHOC_JOBS, `${name}-1`, spec, { ownerReferences });
    },
  },
  {
    title: "names another tier in a Framework's template",
    play: ({ stage, name }) =>
      stage.create(
        FRAMEWORKS,
        name,
        frameworkSpec({
          metadata: { labels: { 'mezzo.dev/tier': 'production' } },
          spec: podSpec(),
        }),
      ),
    refusal: 'set by Mezzo',
  },
  {
    title: "names a node in a Framework's template",
    play: ({ stage, name, task }) =>
      stage.create(
        FRAMEWORKS,
        name,
        frameworkSpec({ spec: podSpec({ nodeName: task.spec.nodeName }) }),
      ),
    refusal: 'Mezzo chooses the node',
  },
  {
    title: 'changes the role of her job',
    play: ({ stage }) => stage.patch(SERVICE_JOBS, 'web', { spec: { role: OTHER } }),
    refusal: 'role',
  },
];

export const MOVES: readonly Move[] = [
  ...Object.keys(TENANT_KEYS).flatMap(movesWith),
  ...Object.entries(POD_SHAPES).flatMap(shapeMoves),
  ...Object.entries(JOB_SPECS).flatMap(jobMoves),
  ...FIELD_MOVES,
];
