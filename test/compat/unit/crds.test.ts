import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { triggerRules } from '../../../common/schema/crd/cronJob.ts';
import { notAfterItself } from '../../../common/schema/crd/dependencies.ts';
import { celString } from '../../../common/schema/crd/fields.ts';
import { adhocGangRules, serviceGangRules } from '../../../common/schema/crd/gang.ts';
import { PULLABLE } from '../../../common/schema/crd/image.ts';
import { templateRules } from '../../../common/schema/crd/jobFields.ts';
import { processRules } from '../../../common/schema/crd/processes.ts';
import type { StructuralSchema } from '../../../common/schema/structuralSchema.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { type Crd, crdLosses } from '../crdLosses.ts';
import { isSince, KIND_COUNTS, RELEASES, type Release, releasedCrds } from '../release.ts';

const IMAGE_RULE = `there is a new rule, self.matches(${celString(PULLABLE.source)})`;
const NEVER_PULLED = 'no node has ever pulled what it refuses, and stored objects may keep it';
const ENV_RULE =
  'there is a new rule, [has(self.value), has(self.valueFrom)].filter(x, x).size() == 1';
/** Rules of jobs that may have a podTemplate in place of the template that they had to have. */
const ofTemplates = (where: string, ...more: readonly string[]) =>
  Object.fromEntries(
    [...templateRules.map(({ rule }) => rule), ...more].map((rule) => [
      `${where}: there is a new rule, ${rule}`,
      'with a template they say what was said before',
    ]),
  );
const ENDS =
  '!has(self.podTemplate) || !has(self.podTemplate.spec.restartPolicy) || ' +
  "self.podTemplate.spec.restartPolicy != 'Always'";
const isSettled = (field: string): string =>
  `has(self.${field}) == has(oldSelf.${field}) && (!has(self.${field}) || self.${field} == oldSelf.${field})`;
const HAS_PORT =
  '!has(self.discovery) || !has(self.discovery.port) || ' +
  '(has(self.template) && has(self.template.ports) && self.template.ports.exists(p, p.name == self.discovery.port)) || ' +
  '(has(self.podTemplate) && self.podTemplate.spec.containers.exists(c, has(c.ports) && ' +
  'c.ports.exists(p, has(p.name) && p.name == self.discovery.port)))';
const HAD_A_VALUE = 'every variable had to have a value before';
const HAS_FORM = String.raw`all(v, type(v) == int || v.matches('^[0-9]+(\\.[0-9]{1,3})?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$'))`;
const PASSES = 'all(v, !isQuantity(string(v)) || quantity(string(v))';
const ROLE_AMOUNTS = [
  `self.all(k, [self[k]].${HAS_FORM})`,
  `self.all(k, !k.contains('/') || [self[k]].${PASSES}.compareTo(quantity('1G')) <= 0))`,
];
const AGENT_AMOUNTS = [
  ...ROLE_AMOUNTS,
  `self.all(k, [self[k]].${PASSES}.isGreaterThan(quantity('0'))))`,
  `self.all(k, k in ['cpus', 'mem', 'disk'] || [self[k]].${PASSES}.isInteger()))`,
];
const SIZE_LIMIT = [
  `!has(self.sizeLimit) || [self.sizeLimit].${HAS_FORM}`,
  `!has(self.sizeLimit) || [self.sizeLimit].${PASSES}.compareTo(quantity('1Mi')) >= 0)`,
];
/** Released rules on "integer or string" fields, in the form that API servers before 1.34 accept. */
const rewritten = (where: string, rules: readonly string[]) =>
  Object.fromEntries(
    rules.map((rule) => [
      `${where}: there is a new rule, ${rule}`,
      'it refuses the same values as the released rule that it replaces',
    ]),
  );

type Findings = { readonly [finding: string]: string };

/**
 * Findings that cost no user anything, each with the reason: a pattern that takes all it took before and more, a rule about
 * fields that are new.
 */
const HARMLESS_SINCE_2B77A2C: Findings = {
  ['adhocjobs.mezzo.dev: the object: there is a new rule, ' +
    'has(self.spec.parameters) == has(oldSelf.spec.parameters) && ' +
    '(!has(self.spec.parameters) || self.spec.parameters == oldSelf.spec.parameters) || ' +
    '!has(self.status) || !has(self.status.counts) || !has(self.status.counts.pending) || ' +
    'self.status.counts.pending == self.status.counts.desired']:
    'it refuses only what had no effect: new parameters for tasks that run already',
  ['adhocjobs.mezzo.dev: the object: there is a new rule, ' +
    "(has(self.spec.tier) && self.spec.tier == 'revocable') == " +
    "(has(oldSelf.spec.tier) && oldSelf.spec.tier == 'revocable') || " +
    '!has(self.status) || !has(self.status.counts) || !has(self.status.counts.pending) || ' +
    'self.status.counts.pending == self.status.counts.desired']:
    'it refuses only what had no effect: tasks that run already cannot begin or cease to borrow their CPU',
  ...ofTemplates(
    'adhocjobs.mezzo.dev: spec',
    ENDS,
    isSettled('template'),
    isSettled('podTemplate'),
  ),
  [`adhocjobs.mezzo.dev: spec.template.image: ${IMAGE_RULE}`]: NEVER_PULLED,
  [`adhocjobs.mezzo.dev: spec.template.env[]: ${ENV_RULE}`]: HAD_A_VALUE,
  ...ofTemplates('cronjobs.mezzo.dev: spec.jobTemplate.spec', ENDS),
  [`cronjobs.mezzo.dev: spec.jobTemplate.spec.template.image: ${IMAGE_RULE}`]: NEVER_PULLED,
  [`cronjobs.mezzo.dev: spec.jobTemplate.spec.template.env[]: ${ENV_RULE}`]: HAD_A_VALUE,
  [`frameworks.mezzo.dev: spec.podTemplate.image: ${IMAGE_RULE}`]: NEVER_PULLED,
  ...ofTemplates('servicejobs.mezzo.dev: spec', HAS_PORT),
  [`servicejobs.mezzo.dev: spec.template.image: ${IMAGE_RULE}`]: NEVER_PULLED,
  [`servicejobs.mezzo.dev: spec.template.env[]: ${ENV_RULE}`]: HAD_A_VALUE,
};

/** Both releases have the rules that these replace. */
const REWRITTEN_RULES: Findings = {
  "roles.mezzo.dev: spec.namespaces[]: there is a new rule, self.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?|stage-[*])$')":
    'it takes all that the released pattern took, and more',
  ...rewritten('adhocjobs.mezzo.dev: spec.template.resources', AGENT_AMOUNTS),
  ...rewritten('cronjobs.mezzo.dev: spec.jobTemplate.spec.template.resources', AGENT_AMOUNTS),
  ...rewritten('servicejobs.mezzo.dev: spec.template.resources', AGENT_AMOUNTS),
  ...rewritten('reservations.mezzo.dev: spec.resources', AGENT_AMOUNTS),
  ...rewritten('reservations.mezzo.dev: spec.volume.from[]', [
    `!has(self.disk) || [self.disk].${HAS_FORM}`,
  ]),
  ...rewritten('quotas.mezzo.dev: spec.guarantees', ROLE_AMOUNTS),
  ...rewritten('quotas.mezzo.dev: spec.limits', ROLE_AMOUNTS),
  ...rewritten('quotas.mezzo.dev: spec.tierLimits[].limits', ROLE_AMOUNTS),
  ...rewritten('quotas.mezzo.dev: spec', [
    "!has(self.guarantees) || !has(self.limits) || self.guarantees.all(k, !k.contains('/') || " +
      '!(k in self.limits) || [self.limits[k]].all(limit, !isQuantity(string(limit)) || ' +
      `[self.guarantees[k]].${PASSES}.compareTo(quantity(string(limit))) <= 0)))`,
  ]),
};

const HAS_SOURCE =
  '!has(self.template) || !has(self.template.volumes) || self.template.volumes.all(v, ' +
  'has(v.secret) || has(v.configMap) || has(v.emptyDir) || has(v.persistentVolumeClaim) || ';
const IS_CLAIM_TEMPLATE =
  'has(self.volumeClaimTemplates) && self.volumeClaimTemplates.exists(t, t.metadata.name == v.name))';
const claimNamesOf = (spec: string): string =>
  `(has(${spec}.volumeClaimTemplates) ? ${spec}.volumeClaimTemplates.map(t, t.metadata.name) : [])`;
const HAD_ONE_SOURCE = 'every volume had to have exactly one source before';

/** Rules that let a volume without a source mount the claim template of its name. */
const CLAIM_RULES: Findings = {
  [`adhocjobs.mezzo.dev: spec: there is a new rule, ${HAS_SOURCE}false)`]: HAD_ONE_SOURCE,
  [`cronjobs.mezzo.dev: spec.jobTemplate.spec: there is a new rule, ${HAS_SOURCE}false)`]:
    HAD_ONE_SOURCE,
  [`servicejobs.mezzo.dev: spec: there is a new rule, ${HAS_SOURCE}${IS_CLAIM_TEMPLATE}`]:
    HAD_ONE_SOURCE,
  [`servicejobs.mezzo.dev: spec: there is a new rule, ${claimNamesOf('self')} == ${claimNamesOf('oldSelf')}`]:
    'it concerns only a new field',
};

const AT_MOST_ONE_SOURCE =
  'template.volumes[]: there is a new rule, ' +
  '[has(self.secret), has(self.configMap), has(self.emptyDir), has(self.persistentVolumeClaim)].filter(x, x).size() <= 1';

const NEW_FIELD_RULES: Findings = Object.fromEntries(
  Object.entries({
    'adhocjobs.mezzo.dev: spec': adhocGangRules,
    'cronjobs.mezzo.dev: spec.jobTemplate.spec': adhocGangRules,
    'servicejobs.mezzo.dev: spec': serviceGangRules,
    'adhocjobs.mezzo.dev: spec.template': processRules,
    'cronjobs.mezzo.dev: spec.jobTemplate.spec.template': processRules,
    'servicejobs.mezzo.dev: spec.template': processRules,
    // Every released CronJob has a schedule, and so has exactly one trigger.
    'cronjobs.mezzo.dev: spec': triggerRules,
    'adhocjobs.mezzo.dev: the object': [notAfterItself('AdhocJob')],
    'cronjobs.mezzo.dev: the object': [notAfterItself('CronJob')],
    'servicejobs.mezzo.dev: the object': [notAfterItself('ServiceJob')],
  }).flatMap(([where, rules]) =>
    rules.map(({ rule }) => [
      `${where}: there is a new rule, ${rule}`,
      'it concerns only a new field',
    ]),
  ),
);

const passes = (name: string, amount: string, sign: string): string =>
  `!('${name}' in self) || [self['${name}']].${PASSES}.compareTo(quantity('${amount}')) ${sign})`;
const boundedBy = (most: Readonly<Record<string, string>>): readonly string[] => [
  ...Object.entries(most).map(([name, amount]) => passes(name, amount, '<= 0')),
  ...['mem', 'disk'].map(
    (name) => `${passes(name, '0', '== 0')} || ${passes(name, '1Mi', '>= 0')}`,
  ),
];
const AGENT_BOUNDS = boundedBy({ cpus: '100000', mem: '1Pi', disk: '1Pi', gpus: '10000' });
const ROLE_BOUNDS = boundedBy({ cpus: '100000000', mem: '4Pi', disk: '4Pi', gpus: '10000000' });

/** The rules on amounts, in a form whose estimated cost allows them in a Quota's list of pools. */
const POOL_RULES: Findings = {
  'quotas.mezzo.dev: spec: there is a new rule, has(self.guarantees) || has(self.limits) || has(self.tierLimits) || has(self.pools)':
    'it takes all that the released rule took, and more',
  ...rewritten('adhocjobs.mezzo.dev: spec.template.resources', AGENT_BOUNDS),
  ...rewritten('cronjobs.mezzo.dev: spec.jobTemplate.spec.template.resources', AGENT_BOUNDS),
  ...rewritten('servicejobs.mezzo.dev: spec.template.resources', AGENT_BOUNDS),
  ...rewritten('reservations.mezzo.dev: spec.resources', AGENT_BOUNDS),
  ...rewritten('quotas.mezzo.dev: spec.guarantees', ROLE_BOUNDS),
  ...rewritten('quotas.mezzo.dev: spec.limits', ROLE_BOUNDS),
  ...rewritten('quotas.mezzo.dev: spec.tierLimits[].limits', ROLE_BOUNDS),
  ...rewritten(
    'quotas.mezzo.dev: spec',
    ['cpus', 'mem', 'disk', 'gpus'].map(
      (name) =>
        `!has(self.guarantees) || !has(self.limits) || !('${name}' in self.guarantees) || ` +
        `!('${name}' in self.limits) || [self.limits['${name}']].all(limit, !isQuantity(string(limit)) || ` +
        `[self.guarantees['${name}']].${PASSES}.compareTo(quantity(string(limit))) <= 0))`,
    ),
  ),
};

const PER_AGENT_RULES = [
  ...['adhocjobs.mezzo.dev: spec', 'cronjobs.mezzo.dev: spec.jobTemplate.spec'].flatMap((path) => [
    `${path}: there is a new rule, !has(self.gang) || !has(self.perAgent) || !self.perAgent`,
    `${path}: there is a new rule, !has(self.perAgent) || !self.perAgent || self.instances == 1`,
  ]),
  'adhocjobs.mezzo.dev: spec: there is a new rule, (has(self.perAgent) && self.perAgent) == (has(oldSelf.perAgent) && oldSelf.perAgent)',
];

const lendingDefaultWas = (percent: number): Findings => ({
  [`agents.mezzo.dev: spec.overcommit.maxRevocableCpuPercent: default was ${percent} and is 55`]:
    'the API server has stored the former default in every existing Agent',
});

const CHANGED_IN_11A7CA72D: Findings = {
  ...Object.fromEntries(PER_AGENT_RULES.map((rule) => [rule, 'it concerns only a new field'])),
  'frameworks.mezzo.dev: spec: there is a new rule, !has(self.templates) || has(self.principal)':
    'it concerns only a new field',
};

const HARMLESS: Readonly<Record<Release, Findings>> = {
  '2b77a2c': {
    ...HARMLESS_SINCE_2B77A2C,
    ...REWRITTEN_RULES,
    ...CLAIM_RULES,
    ...NEW_FIELD_RULES,
    ...POOL_RULES,
  },
  d61e1363: {
    ...REWRITTEN_RULES,
    ...CLAIM_RULES,
    ...NEW_FIELD_RULES,
    ...POOL_RULES,
    [`adhocjobs.mezzo.dev: spec.${AT_MOST_ONE_SOURCE}`]: HAD_ONE_SOURCE,
    [`cronjobs.mezzo.dev: spec.jobTemplate.spec.${AT_MOST_ONE_SOURCE}`]: HAD_ONE_SOURCE,
    [`servicejobs.mezzo.dev: spec.${AT_MOST_ONE_SOURCE}`]: HAD_ONE_SOURCE,
    [String.raw`servicejobs.mezzo.dev: spec.update.approved: there is a new rule, self.matches('^[0-9]+\\/([0-9]+|all|agents-[0-9]+)$')`]:
      'it takes all that the released pattern took, and more',
    ...rewritten('adhocjobs.mezzo.dev: spec.template.volumes[].emptyDir', SIZE_LIMIT),
    ...rewritten(
      'cronjobs.mezzo.dev: spec.jobTemplate.spec.template.volumes[].emptyDir',
      SIZE_LIMIT,
    ),
    ...rewritten('servicejobs.mezzo.dev: spec.template.volumes[].emptyDir', SIZE_LIMIT),
    ...rewritten('servicejobs.mezzo.dev: spec.update.steps[]', [
      "!has(self.instances) || [self.instances].all(v, type(v) == int || v.matches('^([1-9][0-9]?|100)%$'))",
    ]),
  },
  '8c42a8d9': POOL_RULES,
  '12068233': {},
  '11a7ca72d': {
    'frameworks.mezzo.dev: spec.templates: there is a new rule, self.filter(t, has(t.default) && t.default).size() <= 1':
      'it concerns only a new field',
  },
  '7d3f41466': {},
  '3f15454a6': {},
};

const todaysCrd = async (plural: string): Promise<Crd> =>
  load(await readFile(join(REPOSITORY, 'crds', `mezzo.dev_${plural}.yaml`), 'utf8')) as Crd;

test.each(RELEASES)(
  'every field of the CRDs of %s is there, with its type, and takes what it took',
  async (release) => {
    const released = await releasedCrds(release);
    expect(released).toHaveLength(KIND_COUNTS[release]);
    const today = await Promise.all(released.map(({ spec }) => todaysCrd(spec.names.plural)));
    const losses = released.flatMap((crd, at) => crdLosses(crd, today[at]));
    const harmless = {
      ...HARMLESS[release],
      ...(!isSince(release, '11a7ca72d') && CHANGED_IN_11A7CA72D),
      ...(!isSince(release, '3f15454a6') &&
        lendingDefaultWas(isSince(release, '7d3f41466') ? 60 : 50)),
    };
    expect(losses.toSorted()).toEqual(Object.keys(harmless).toSorted());
  },
);

/** Paths of all fields, and which of them the API server fills in. */
function fieldsOf(schema: StructuralSchema, path = ''): ReadonlyMap<string, boolean> {
  const below = [
    ...Object.entries(schema.properties ?? {}).map(
      ([name, one]) => [`${path}.${name}`, one] as const,
    ),
    ...(schema.items === undefined ? [] : [[`${path}[]`, schema.items] as const]),
  ];
  return new Map([
    [path, schema.default !== undefined],
    ...below.flatMap(([at, one]) => [...fieldsOf(one, at)]),
  ]);
}

test.each(RELEASES)(
  'no new field of a template is filled in for jobs of %s: their tasks would all be replaced',
  async (release) => {
    const released = (await releasedCrds(release)).find(
      ({ spec }) => spec.names.kind === 'ServiceJob',
    );
    const [before, now] = [released, await todaysCrd('servicejobs')].map((crd) =>
      fieldsOf(crd?.spec.versions[0]?.schema.openAPIV3Schema ?? {}),
    );
    const parentOf = (path: string): string => path.replace(/(\.[^.[]+|\[\])$/, '');
    const filledIn = [...(now ?? [])].filter(
      ([path, isFilled]) =>
        isFilled &&
        /^\.spec\.(template|podTemplate|tier|constraints)/.test(path) &&
        before?.get(path) !== true &&
        before?.has(parentOf(path)) === true,
    );
    expect(before?.get('.spec.template.killGraceSeconds')).toBe(true);
    expect(filledIn).toEqual([]);
  },
);

describe('a loss is reported by its field', () => {
  const FIELDS: StructuralSchema = {
    type: 'object',
    required: ['name'],
    properties: {
      name: { type: 'string', maxLength: 9, pattern: '^a' },
      mode: { type: 'string', enum: ['on', 'off'], default: 'on' },
      ports: { type: 'array', items: { type: 'integer', minimum: 1 } },
      labels: { type: 'object', additionalProperties: { type: 'string' } },
    },
  };
  const crdOf = (fields: StructuralSchema, more: Partial<Crd['spec']> = {}): Crd => ({
    metadata: { name: 'xs.test' },
    spec: {
      group: 'test',
      scope: 'Cluster',
      names: { kind: 'X', plural: 'xs', singular: 'x', shortNames: ['x1'], categories: [] },
      versions: [
        {
          name: 'v1',
          served: true,
          subresources: { status: {} },
          schema: { openAPIV3Schema: { type: 'object', properties: { spec: fields } } },
        },
      ],
      ...more,
    },
  });
  const withField = (name: string, schema: StructuralSchema): StructuralSchema => ({
    ...FIELDS,
    properties: { ...FIELDS.properties, [name]: schema },
  });
  const { mode: _mode, ...others } = FIELDS.properties ?? {};

  test.each<[string, StructuralSchema, readonly string[]]>([
    ['nothing changed', FIELDS, []],
    ['a new field', withField('new', { type: 'string' }), []],
    ['a wider bound', withField('name', { type: 'string', maxLength: 10, pattern: '^a' }), []],
    ['a field less', { ...FIELDS, properties: others }, ['spec.mode is gone']],
    [
      'another type',
      withField('mode', { type: 'boolean' }),
      ['spec.mode was string and is boolean'],
    ],
    [
      'a tighter bound and another pattern',
      withField('name', { type: 'string', maxLength: 8, pattern: '^b' }),
      ['spec.name: maxLength was 9 and is 8', 'spec.name: pattern was "^a" and is "^b"'],
    ],
    [
      'a value less and another default',
      withField('mode', { type: 'string', enum: ['off'], default: 'off' }),
      ['spec.mode: default was "on" and is "off"', 'spec.mode: value on is gone'],
    ],
    [
      'a bound inside a list',
      withField('ports', { type: 'array', maxItems: 2, items: { type: 'integer', minimum: 2 } }),
      ['spec.ports: maxItems was none and is 2', 'spec.ports[]: minimum was 1 and is 2'],
    ],
    ['free keys no more', withField('labels', { type: 'object' }), ['spec.labels.* is gone']],
    [
      'more that is required',
      { ...FIELDS, required: ['name', 'ports'] },
      ['spec.ports must be given now'],
    ],
    [
      'a new rule',
      { ...FIELDS, 'x-kubernetes-validations': [{ rule: 'false', message: 'no' }] },
      ['spec: there is a new rule, false'],
    ],
  ])('%s', (_name, today, losses) => {
    expect(crdLosses(crdOf(FIELDS), crdOf(today))).toEqual(
      losses.map((loss) => `xs.test: ${loss}`),
    );
  });

  test('names, versions and the kind itself', () => {
    const names = { kind: 'X', plural: 'xs', singular: 'x', shortNames: ['x2'], categories: [] };
    expect(crdLosses(crdOf(FIELDS), crdOf(FIELDS, { scope: 'Namespaced', names }))).toEqual([
      'xs.test: scope was "Cluster" and is "Namespaced"',
      'xs.test: short name x1 is gone',
    ]);
    expect(crdLosses(crdOf(FIELDS), crdOf(FIELDS, { versions: [] }))).toEqual([
      'xs.test: version v1 is gone',
    ]);
    expect(crdLosses(crdOf(FIELDS), undefined)).toEqual(['xs.test: the kind is gone']);
  });
});
