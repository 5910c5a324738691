import { describe, expect, test } from '@jest/globals';
import { loadAll } from 'js-yaml';
import type { Resources } from '../../../common/model/resources.ts';
import { Pool } from '../../../common/schema/crd/pool.ts';
import { QuotaSpec } from '../../../common/schema/crd/quota.ts';
import { RoleSpec } from '../../../common/schema/crd/role.ts';
import type { Unread } from '../inventory/unread.ts';
import { decidePlan } from './decidePlan.ts';
import { decideSurvey } from './decideSurvey.ts';
import type {
  NamespaceRecord,
  PlanFacts,
  ResourceQuotaRecord,
  SurveyedPod,
  SurveyFacts,
} from './facts.ts';
import { formatPlan } from './formatPlan.ts';
import { formatSurvey, surveyData } from './formatSurvey.ts';

type Given = Partial<SurveyFacts & PlanFacts>;

const list = <T>(...items: readonly T[]) => ({ items });
const FORBIDDEN: Unread = { what: 'things', reason: 'Forbidden', why: 'no', remedy: 'ask' };
const forbidden = { items: [], unread: FORBIDDEN };
const WAITS = { node: undefined };

const pod = (namespace: string, cpus = 1, more: Partial<SurveyedPod> = {}): SurveyedPod => ({
  namespace,
  name: 'p',
  owner: { kind: 'Deployment', name: 'web' },
  requests: { cpus: cpus * 1000 },
  node: 'n1',
  createdAt: '2026-01-01T11:00:00Z',
  isSystem: false,
  stateSign: undefined,
  ...more,
});
const node = (name: string, isOpen = true) => ({
  name,
  isOpen,
  labels: {},
  allocatable: { cpus: 10_000, gpus: 4000, pods: 110_000 },
});
const inTeam = (name: string, team: string): NamespaceRecord => ({ name, labels: { team } });
const named = (count: number) => Array.from({ length: count }, (_, index) => `n${index}`);

const factsOf = (given: Given): SurveyFacts & PlanFacts => ({
  pods: list(pod('a')),
  nodes: list(node('n1')),
  namespaces: list(),
  usage: list(),
  roles: list(),
  quotas: list(),
  pools: list(),
  resourceQuotas: list(),
  jobs: [],
  ...given,
});
const ONE_TEAM: Given = { groupBy: 'team', namespaces: list(inTeam('a', 't'), inTeam('b', 't')) };

describe('the survey', () => {
  const shown = (given: Given, isWide = false): string =>
    formatSurvey(decideSurvey(factsOf(given)), {
      options: {},
      now: new Date('2026-01-01T12:00:00Z'),
      style: { isWide, width: isWide ? undefined : 100 },
    });
  const gpus = (count: number) => ({ requests: { gpus: count * 1000 } });

  test.each<[string, Given, Resources | undefined]>([
    [
      'counts a team that only waits',
      { pods: list(pod('a', 8), pod('b', 3, WAITS)) },
      { cpus: 3000 },
    ],
    [
      'counts no empty namespace',
      { pods: list(pod('a', 8)), namespaces: list(inTeam('b', '')) },
      {},
    ],
    [
      'leaves out what the system holds',
      { pods: list(pod('a', 5), pod('b'), pod('kube-system', 2)) },
      { cpus: 1000 },
    ],
    [
      'divides GPUs among those who want them',
      { pods: list(pod('a', 0, gpus(3)), pod('b', 0, gpus(1)), pod('c')) },
      { gpus: 1000 },
    ],
    [
      'counts only the occupied part of a closed node',
      {
        pods: list(pod('a', 8), pod('b', 2, { node: 'n2' })),
        nodes: list(node('n1'), node('n2', false)),
      },
      { cpus: 2000 },
    ],
    [
      'sums the namespaces of a team',
      { ...ONE_TEAM, pods: list(pod('a', 3), pod('b', 3), pod('t', 4)) },
      { cpus: 1000 },
    ],
    [
      'divides the requests if the nodes are unknown',
      { pods: list(pod('a', 3), pod('b')), nodes: forbidden },
      { cpus: 1000 },
    ],
    [
      'is unknown if Pods are missing',
      { pods: { items: [pod('a')], unread: FORBIDDEN } },
      undefined,
    ],
  ])('an equal share %s', (_rule, given, excessOfLargest) => {
    expect(decideSurvey(factsOf(given)).rows[0]?.aboveEqualShare).toEqual(excessOfLargest);
  });

  test('tells idle, partly measured and unmeasured namespaces apart', () => {
    const given: Given = {
      pods: list(pod('idle'), pod('part'), pod('part', 1, { name: 'q' }), pod('unseen')),
      usage: {
        items: [
          ['idle/p', {}],
          ['part/p', { cpus: 250 }],
        ],
      },
    };
    expect(shown(given)).toMatch(
      /\npart +2 +2 +0.25\* .*\nidle +1 +1 +0 .*\nunseen +1 +1 +unknown /,
    );
    expect(surveyData(decideSurvey(factsOf(given)))).toMatchObject({
      rows: [{ measuredPods: 1 }, { used: { cpus: '0' } }, { used: null }],
    });
  });

  test('fits 500 namespaces on one screen, and still names the longest wait', () => {
    const starving = pod('late', 1, { ...WAITS, createdAt: '2026-01-01T09:00:00Z' });
    const given = {
      pods: list(
        ...named(499).map((name, index) => pod(name, index + 1)),
        pod('n498', 1, WAITS),
        starving,
      ),
    };
    expect(shown(given).split('\n').length).toBeLessThan(24);
    expect(shown(given)).toMatch(/^NAMESPACE.*\nn498 [^]*\n\(490 more\) +489 [^]*is 3h, in late/);
    expect(shown(given, true).match(/^(n\d+|late) /gm)).toHaveLength(500);
  });
});

describe('the plan', () => {
  const objectsOf = (given: Given) =>
    decidePlan(factsOf(given)).teams.flatMap(({ objects }) => objects);
  const rolesOf = (given: Given) => objectsOf(given).map(({ spec }) => RoleSpec.parse(spec));
  const quota = (hard: ResourceQuotaRecord['hard'], more = {}): ResourceQuotaRecord => ({
    namespace: 'a',
    name: 'q',
    hard,
    isScoped: false,
    ...more,
  });
  const bounded = (...quotas: readonly ResourceQuotaRecord[]): Given => ({
    resourceQuotas: list(...quotas),
  });

  test.each<[string, Given, object | undefined]>([
    [
      'the lowest of several',
      bounded(quota({ cpu: '8', 'limits.memory': '1Gi' }), quota({ 'requests.cpu': '2500m' })),
      { limits: { cpus: '2500m', mem: '1Gi' } },
    ],
    [
      'zero for forbidden GPUs',
      bounded(quota({ 'requests.nvidia.com/gpu': '0' })),
      { limits: { gpus: '0' } },
    ],
    [
      'not taken from counts or storage',
      bounded(quota({ pods: '9', 'count/jobs.batch': '1', 'requests.storage': '1Gi' })),
      undefined,
    ],
    ['not taken from a scoped quota', bounded(quota({ cpu: '2' }, { isScoped: true })), undefined],
    [
      'absent for amounts that a Quota refuses',
      bounded(quota({ memory: '1Ei', cpu: '1G', 'ephemeral-storage': '512' })),
      undefined,
    ],
    [
      'forced below the present use',
      bounded(quota({ cpu: '500m' })),
      { limits: { cpus: '500m' }, force: true },
    ],
    [
      'summed where every namespace has one',
      {
        ...ONE_TEAM,
        ...bounded(quota({ cpu: '2', memory: '1Gi' }), quota({ cpu: '3' }, { namespace: 'b' })),
      },
      { limits: { cpus: '5' } },
    ],
    [
      'absent if one namespace has no quota',
      { ...ONE_TEAM, ...bounded(quota({ cpu: '2' })) },
      undefined,
    ],
  ])('limits are %s', (_rule, given, expected) => {
    const spec = objectsOf(given).find(({ kind }) => kind === 'Quota')?.spec;
    expect(spec && QuotaSpec.omit({ role: true }).parse(spec)).toEqual(expected);
  });

  test.each<[string, Given]>([
    ['system', { pods: list(pod('cert-manager')) }],
    ['system', { pods: list(pod('a', 1, { isMezzo: true })) }],
    ['system', { pods: list(pod('a', 1, { isSystem: true })) }],
    ['no Pods', { pods: list(), namespaces: list(inTeam('a', '')) }],
    ['being deleted', { namespaces: list({ name: 'a', labels: {}, isDeleted: true }) }],
    ['has a role already', { namespaces: list({ name: 'a', labels: {}, role: 'eng' }) }],
    ['has a role already', { roles: list({ name: 'eng', path: 'eng', namespaces: ['a'] }) }],
    [
      'labelled for Mezzo already',
      { namespaces: list({ name: 'a', labels: { 'mezzo.dev/admit': 'false' } }) },
    ],
    ['has work that chooses its own role or tier', { jobs: [list('a')] }],
    ['could not be read', { jobs: [forbidden] }],
  ])('leaves out a namespace (%#): %s', (why, given) => {
    expect(decidePlan(factsOf(given))).toMatchObject({ teams: [], leftOut: [{ why }] });
  });

  test.each<[string, Given, readonly string[]]>([
    ['the name of a Role', { roles: list({ name: 'a', path: 'other' }) }, ['a-2']],
    ['the parent of a role', { roles: list({ name: 'other', path: 'a/web' }) }, ['a-2']],
    ['the role of a Quota', { quotas: list({ name: 'other', path: 'a' }) }, ['a-2']],
    ['the label of the role *', { pods: list(pod('default')) }, ['default-2']],
    ['another team', { ...ONE_TEAM, pods: list(pod('a'), pod('t')) }, ['t', 't-2']],
  ])('a new role does not collide with %s', (_what, given, paths) => {
    expect(rolesOf(given).map(({ path }) => path)).toEqual(paths);
  });

  test('continues in a sub-role if one Role cannot list all namespaces of a team', () => {
    const namespaces = list(...named(300).map((name) => inTeam(name, 't')));
    const roles = rolesOf({ groupBy: 'team', namespaces, pods: list(pod('n0')) });
    expect(roles.map((role) => `${role.path} ${role.namespaces?.length}`)).toEqual([
      't 256',
      't/2 44',
    ]);
  });

  test("keeps users' text inside comments and strings", () => {
    const stateSign = 'runs the image x\nkind: Namespace\u2028a: b/redis';
    const given = { pods: list(pod('no', 1, { stateSign, isProtectable: true }), pod('123')) };
    const text = formatPlan(decidePlan(factsOf(given)));
    expect(loadAll(text)).toEqual(objectsOf(given));
    expect(text).toContain(
      '# Protected: Deployment no/web, which runs the image x?kind: Namespace?a',
    );
  });
});

test('the plan names every workload that may lose Pods', () => {
  const pods = named(9).map((name) => pod('a', 1, { owner: { kind: 'Deployment', name } }));
  const text = formatPlan(decidePlan(factsOf({ pods: list(...pods) })));
  expect(named(9).filter((name) => !text.includes(`a/${name}`))).toEqual([]);
});

describe('the Pools of the plan', () => {
  const [MODEL, ARCH, ZONE] = [
    'nvidia.com/gpu.product',
    'kubernetes.io/arch',
    'topology.kubernetes.io/zone',
  ];
  const nodesWith = (label: string, ...values: readonly string[]) =>
    values.map((value) => ({ ...node(value), labels: { [label]: value } }));
  const choosing = (label: string, ...teams: readonly string[]) =>
    list(...teams.map((team) => pod(team, 1, { nodeLabels: [label] })));
  const models = list(...nodesWith(MODEL, 'H100', 'T4'));
  const arches = list(...nodesWith(ARCH, 'amd64', 'arm64'));

  test.each<[string, Given, readonly string[]]>([
    ['two GPU models', { nodes: models }, [MODEL]],
    ['one GPU model', { nodes: list(node('plain'), ...nodesWith(MODEL, 'T4')) }, []],
    ['a label that two teams select', { nodes: arches, pods: choosing(ARCH, 'a', 'b') }, [ARCH]],
    ['a label that one team selects', { nodes: arches, pods: choosing(ARCH, 'a', 'a') }, []],
    [
      'models and a label',
      { nodes: list(...models.items, ...arches.items), pods: choosing(ARCH, 'a', 'b') },
      [MODEL, ARCH],
    ],
    ['models that two teams select', { nodes: models, pods: choosing(MODEL, 'a', 'b') }, [MODEL]],
    ['zones', { nodes: list(...nodesWith(ZONE, 'x', 'y')), pods: choosing(ZONE, 'a', 'b') }, []],
    ['too many values', { nodes: list(...nodesWith(MODEL, ...named(40))) }, []],
    ['an existing Pool', { nodes: models, pools: list('mine') }, []],
    ['Pools that cannot be read', { nodes: models, pools: forbidden }, []],
    ['no team that needs a role', { nodes: models, pods: list() }, [MODEL]],
  ])('%s', (_name, given, labels) => {
    const objects = loadAll(formatPlan(decidePlan(factsOf(given)))) as { kind: string }[];
    const pools = objects.filter(({ kind }) => kind === 'Pool');
    expect(pools.map((pool) => Pool.parse(pool).spec.byLabel)).toEqual(labels);
  });
});
