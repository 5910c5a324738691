import { task } from '../../jobs.ts';
import type { JobPlan } from '../../model/changes.ts';
import type { FaultEvent } from '../faultEvents.ts';
import type { Action, Event, Story } from '../story.ts';
import { type Author, type Row, wait } from './author.ts';

// Draws faults, and the small work that they hit. That work brings roles and a small node of its
// own, so that it also runs in a full cluster.

type Of<Kind> = FaultEvent & { kind: Kind };
const STORES = { namespace: 'stores', role: 'stores' } as const;
/** The namespace of the tenants has a role of its own, so another Role must list it. */
const LISTED = { namespaces: ['admitted'] };
const DELETE = { kind: 'deleteYoungest' } as const;
const URGENT = { tier: 'production', priority: 5 } as const;

const team = (role: string, limitMillis?: number, spec = {}): Event[] => [
  { kind: 'create', of: 'role', name: role, spec: { path: role, ...spec } },
  ...(limitMillis
    ? [
        {
          kind: 'create',
          of: 'quota',
          name: role,
          spec: { role, limits: { cpus: `${limitMillis}m` } },
        } as const,
      ]
    : []),
];
const smallNode = (name: string): Event => ({ kind: 'node', name: `node-${name}`, cpus: 0.375 });
// biome-ignore format: one row
const tenant = (name: string, replicas: number, more?: Partial<Of<'tenant'>>): Event =>
  ({ kind: 'tenant', name, controller: 'Deployment', namespace: 'admitted', replicas, ...more });
const does = (name: string, what: Of<'tenantDoes'>['what']): Event => ({
  kind: 'tenantDoes',
  name,
  what,
});

/** Each row is there by chance. */
// biome-ignore format: a table
const TENANTS: readonly (readonly Action[])[] = [
  [tenant('db', 3, { controller: 'StatefulSet' }), does('db', 'replaceNominated')],
  [tenant('pi', 2, { controller: 'SparkApplication' })],
  [tenant('build', 2, { controller: 'Buildbot', runSeconds: 12, tier: 'preemptible' })],
  [tenant('counted', 2, { namespace: 'counted' }), tenant('dns', 1, { namespace: 'kube-system' })],
  [tenant('misspelled', 1, { role: 'gusets' }), wait(3), does('misspelled', 'leave')],
  [...team('tight', 50, LISTED), tenant('low', 3, { role: 'tight' }), wait(4), tenant('high', 1, { role: 'tight', ...URGENT })],
  // A Pod without a controller fills the limit, and a higher priority waits in vain.
  [...team('bare', 25, LISTED), tenant('bare', 1, { role: 'bare', controller: 'Buildbot' }), wait(4), tenant('eager', 1, { role: 'bare', ...URGENT })],
];

/** A protected database shares a tight limit with an app, and work of a higher priority wants its room. */
const database = (author: Author): Action[] => [
  smallNode('stores'),
  ...team('stores', author.pick([100, 125, 150])),
  tenant('store', 2, { ...STORES, controller: 'StatefulSet' }),
  tenant('front', 3, STORES),
  wait(author.pick([1, 8, 8])),
  tenant('pushy', 1 + author.rng.int(5), { ...STORES, ...URGENT }),
];

function chore(author: Author, name: string, more: Partial<JobPlan>): Event {
  const instances = author.pick([1, 2, 3]);
  return { kind: 'job', name, role: 'ops', tier: 'production', cpus: 0.025, instances, ...more };
}

function errand(author: Author): Event[] {
  const [seconds, exitCode] = [2 + author.rng.int(20), Number(author.chance(0.15))];
  const spec = {
    template: task('app:1', 25, { seconds, exitCode }),
    maxRetries: exitCode ? 1 : 50,
    ...(author.chance(0.3) && { parallelism: 1 }),
  };
  return [chore(author, author.name('errand'), { isAdhoc: true, runSeconds: seconds, spec })];
}

function chores(author: Author): Action[] {
  const volumes = [
    { name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'data' } },
  ];
  const spec = author.chance(0.4) ? { template: { ...task('app:1', 25), volumes } } : {};
  const jobs = [chore(author, 'wiki', { spec }), ...errand(author)];
  return [smallNode('ops'), ...team('ops', 500), { kind: 'claim', name: 'data' }, ...jobs];
}

const fault = (how: Of<'fault'>['how'], seconds: number, hits: Of<'fault'>['hits']): Event => ({
  kind: 'fault',
  how,
  hits,
  seconds,
});
const anyone = (author: Author) => author.pick(['leader', 'leader', 'writer', 'writer', 'standby']);
const image = (name: string): Event => ({ kind: 'image', name: 'wiki', image: name });

/** A CronJob with a starting deadline passes a scheduled time. */
function schedule(author: Author): Action[] {
  const target = { of: 'cron', name: author.name('cron') } as const;
  const template = task('app:1', 25, { seconds: 5, exitCode: 0 });
  const jobTemplate = { spec: { role: 'ops', maxRetries: 5, template } };
  const spec = {
    schedule: '* * * * *',
    collisionPolicy: 'Allow',
    startingDeadlineSeconds: 120,
    jobTemplate,
  };
  return [
    { kind: 'create', ...target, spec },
    wait(90),
    { kind: 'edit', ...target, spec: { suspend: true } },
  ];
}

/** Pods end and are collected before any operator has seen their end. */
function outage(author: Author): Action[] {
  const seconds = author.pick([5, 30, 45]);
  return [
    ...(author.has('chores') ? [...errand(author), wait(2)] : []),
    fault('refuseCalls', seconds, 'all'),
    DELETE,
    wait(seconds - 1),
    { kind: 'deleteEndedPods' },
    { kind: 'compact' },
  ];
}

// biome-ignore format: a table
export const FAULT_TABLE: readonly Row[] = [
  [['outages'],   5, (a) => [fault('kill', a.rng.int(8), anyone(a))]],
  [['outages'],   5, (a) => [fault('pause', 2 + a.rng.int(30), anyone(a))]],
  [['outages'],   2, (a) => [fault(a.pick(['refuseCalls', 'swallowCalls']), 1 + a.rng.int(40), anyone(a))]],
  [['outages'],   1, (a) => [fault('silenceWatches', 0, anyone(a))]],
  [['outages'],   3, outage],
  [['outages'],   1, () => [{ kind: 'compact' }]],
  [['outages'],   2, (a) => [{ kind: 'nodeOutage', name: a.pick(a.nodes).name, seconds: 5 + a.rng.int(85), reboots: a.chance(0.4) }]],
  [['chores'],    3, (a) => [...errand(a), wait(4), DELETE, DELETE]],
  [['chores'],    1, () => [{ kind: 'deleteEndedPods' }]],
  [['chores'],    2, (a) => [image(a.name('app:'))]],
  [['chores'],    2, (a) => [image('broken'), wait(a.pick([3, 60, 60])), image(a.name('app:'))]],
  [['chores'],    2, () => [{ kind: 'recreate', name: 'wiki' }]],
  [['chores'],    3, (a) => [{ kind: 'unreadable', seconds: 3 + a.rng.int(30), ...a.pick([{ of: 'service', name: 'wiki' }, { of: 'quota', name: 'ops' }]) }]],
  [['chores', 'outages'], 1, () => [{ kind: 'unreadable', seconds: 30, of: 'service', name: 'wiki' }, fault('kill', 1, 'all')]],
  [['chores', 'cron'],    4, schedule],
  [['tenants'],   4, (a) => [does(a.pick(['db', 'pi', 'counted', 'low']), a.pick(['scaleUp', 'scaleDown', 'rollOut', 'deletePod']))]],
  [['databases'], 12, (a) => [does('store', a.pick(['grow', 'grow', 'grow', 'scaleUp', 'scaleDown', 'rollOut', 'deletePod', 'evictPod']))]],
];

/** Draws the small work, and the first faults. */
export const drawSmallWork = (author: Author): Action[] => [
  ...(author.has('chores') ? chores(author) : []),
  ...(author.has('tenants')
    ? [smallNode('guests'), ...team('guests'), ...TENANTS.filter(() => author.chance(0.45)).flat()]
    : []),
  ...(author.has('databases') ? database(author) : []),
  ...author.some([1, 2, 3], () => {
    const actions = author.oneOf(FAULT_TABLE);
    return actions.length === 0 ? [] : [wait(author.pick([2, 6, 12])), ...actions];
  }),
];

export const drawFaultSettings = (author: Author): Partial<Story> => ({
  ...(author.has('standby') && { hasStandby: true, hasSkew: true }),
  ...(author.has('roughNetwork') && { roughness: author.pick([0.1, 0.3, 0.6, 1]) }),
  ...(author.has('lateStatuses') && { delaysStatuses: true }),
  ...(author.has('tenants', 0.5) && { keepsNominations: true }),
});
