import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { EARLIER_RELEASES, findRelease } from '../../cli/src/earlierReleases.ts';
import { readRelease } from '../../cli/src/rollback/checkRollbackCommand.ts';
import {
  type ClusterObject,
  decideHarms,
  type InstalledCrd,
} from '../../cli/src/rollback/decideHarms.ts';
import type { ReleasedFields } from '../../cli/src/rollback/releasedFields.ts';
import { KIND_TABLE } from '../../common/schema/kindTable.ts';
import type { StructuralSchema } from '../../common/schema/structuralSchema.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { applyDefaults } from '../../sandbox/fakeApi/applyDefaults.ts';
import {
  customResourceDefinitionOf,
  rootSchemaOf,
} from '../../tools/generate/customResourceDefinition.ts';
import { fieldsOfCrds } from '../../tools/generate/releasedFields.ts';
import { RELEASES, storedObjects } from '../compat/release.ts';

const CRDS = KIND_TABLE.map(customResourceDefinitionOf) as unknown as InstalledCrd[];
const SCHEMAS = new Map<string, StructuralSchema>(
  KIND_TABLE.map((entry) => [entry.ref.kind, rootSchemaOf(entry)]),
);
const TEMPLATE = { image: 'app:1', resources: { cpus: '1' } };
const POD_TEMPLATE = { spec: { containers: [{ name: 'app', image: 'app:1', tty: true }] } };

/** Returns the harms to objects as today's API server would return them. */
function harmsOf(release: ReleasedFields, stored: readonly object[], crds = CRDS): string[] {
  const objects = (stored as ClusterObject[]).map(
    (it) => applyDefaults(SCHEMAS.get(it.kind) ?? {}, it) as ClusterObject,
  );
  return decideHarms({ release, crds, objects }).map(({ reason, fields }) =>
    [reason, ...fields].join(' '),
  );
}

const object = (kind: string, spec: object, more: object = {}) => ({
  kind,
  metadata: { name: 'a' },
  spec,
  ...more,
});
const job = (spec: object, more?: object) =>
  object('ServiceJob', { role: 'web', template: TEMPLATE, ...spec }, more);
const PROCESSES = { template: { ...TEMPLATE, processes: [{ name: 'a', shell: 'true' }] } };
const PER_AGENT = { role: 'web', template: TEMPLATE, perAgent: true };
const GATED = object('Pod', { schedulingGates: [{ name: 'mezzo.dev/admission' }] });
const ADMITTED = { kind: 'Namespace', metadata: { labels: { 'mezzo.dev/admit': 'true' } } };

test.each(RELEASES)('nothing that %s stored is harmed by a rollback to it', async (release) => {
  expect(harmsOf(await readRelease(release), await storedObjects(release))).toEqual([]);
});

test.each<[string, string, object, readonly string[]]>([
  ['processes', 'd61e1363', job(PROCESSES), ['TemplateLost spec.template.processes']],
  ['a run on each agent', '12068233', object('AdhocJob', PER_AGENT), ['LeftAlone spec.perAgent']],
  [
    'its CronJob',
    '12068233',
    object('CronJob', { schedule: '@daily', jobTemplate: { spec: PER_AGENT } }),
    ['LeftAlone spec.jobTemplate.spec.perAgent'],
  ],
  ['a later field', 'd61e1363', job({ perAgent: true }), ['FieldLost spec.perAgent']],
  ['a podTemplate', 'd61e1363', object('ServiceJob', { role: 'a', podTemplate: POD_TEMPLATE }), []],
  [
    'a podTemplate',
    '2b77a2c',
    object('ServiceJob', { role: 'a', podTemplate: POD_TEMPLATE }),
    ['TemplateLost spec.podTemplate', 'ValueRefused spec.template'],
  ],
  [
    'a wider pattern',
    'd61e1363',
    object('Role', { path: 'a', namespaces: ['team-*'] }),
    ['ValueRefused spec.namespaces[]'],
  ],
  [
    'a longer list in the status',
    'd61e1363',
    job({}, { status: { later: 1, preemptions: Array.from({ length: 11 }, () => null) } }),
    ['ValueRefused status.preemptions'],
  ],
  ['a later choice', 'd61e1363', job({ tier: 'gold' }), ['ValueRefused spec.tier']],
  [
    'a finished job',
    'd61e1363',
    object('AdhocJob', PROCESSES, { status: { result: 'Failed' } }),
    [],
  ],
  ['a Stage', 'd61e1363', object('Stage', {}), ['KindUnknown']],
  ['a Pool', '8c42a8d9', object('Pool', {}), ['KindUnknown']],
  ['a later field', '12068233', job({ later: 1 }), ['LeftAlone spec.later']],
  ['a PodSet', 'd61e1363', object('PodSet', {}), []],
  ['a gated Pod', 'd61e1363', GATED, ['StaysGated']],
  ['a Pod with another gate', 'd61e1363', object('Pod', { schedulingGates: [{ name: 'a' }] }), []],
  ['an admitted namespace', 'd61e1363', ADMITTED, ['NotAdmitted']],
  [
    'protected databases',
    '8c42a8d9',
    { ...ADMITTED, metadata: { name: 'shop', labels: { 'mezzo.dev/protect-stateful': 'true' } } },
    ['NotProtected'],
  ],
])('judges %s for a rollback to %s', async (_what, release, stored, harms) => {
  expect(harmsOf(await readRelease(release), [stored])).toEqual(harms);
});

test('warns that Helm deletes the objects of a later kind whose CRD is not kept', async () => {
  const annotations = { 'meta.helm.sh/release-name': 'mezzo' };
  const crds = CRDS.map((crd) => ({ ...crd, metadata: { ...crd.metadata, annotations } }));
  const release = await readRelease('d61e1363');
  expect(harmsOf(release, [object('Stage', {})], crds)).toEqual(['ObjectDeleted']);
});

test("a release with today's chart leaves objects with later settings alone", () => {
  const folder = join(REPOSITORY, 'charts/mezzo/files/crds');
  const today = fieldsOfCrds(
    readdirSync(folder).map((it) => readFileSync(join(folder, it), 'utf8')),
  );
  const objects = [job({ later: 1 }), job({ podTemplate: POD_TEMPLATE }), GATED, ADMITTED];
  expect(harmsOf(today, objects)).toEqual(['LeftAlone spec.later']);
});

test('names the known releases for an unknown one', async () => {
  await expect(readRelease('0.4.01')).rejects.toThrow('use one of 0.1.0, 0.2.0, 0.3.0, 0.4.0');
});

test('every recorded release has a version', () => {
  expect(EARLIER_RELEASES.map(({ commit }) => commit)).toEqual(RELEASES);
});

test.each([
  ['0.1.0', '2b77a2c3d99d82f50ee992abdedd7e8cd64b6181', [false, false, false]],
  ['0.2.0', 'd61e1363', [true, false, false]],
  ['0.3.0', '8c42a8d9', [true, true, false]],
  ['v0.4.0', '12068233', [true, true, true]],
])('%s is the release %s, and the manual says how to recognise it', async (name, hash, signs) => {
  const { kinds } = await readRelease(name);
  expect(kinds).toEqual((await readRelease(hash)).kinds);
  const found = [kinds['ServiceJob']?.['spec.podTemplate'], kinds['PodSet'], kinds['Pool']];
  expect(found.map(Boolean)).toEqual(signs);
  const { version, commit, sign } = findRelease(name) ?? {};
  const page = readFileSync(join(REPOSITORY, 'docs/reference/early-releases.md'), 'utf8');
  expect(page.replaceAll('`', '')).toContain(`| ${version} | ${commit} | ${sign} |`);
});

test.each(RELEASES)(
  'no field of a spec that %s lacks has a default, which would give every object a later setting',
  async (release) => {
    const { kinds } = await readRelease(release);
    const filledIn = (kind: string, path: string, schema: StructuralSchema): readonly string[] => {
      const released = kinds[kind]?.[path];
      if (released === undefined) return schema.default === undefined ? [] : [`${kind} ${path}`];
      return [
        ...Object.entries(schema.properties ?? {}).flatMap(([name, child]) =>
          filledIn(kind, `${path}.${name}`, child),
        ),
        ...(schema.items ? filledIn(kind, `${path}[]`, schema.items) : []),
      ];
    };
    const found = [...SCHEMAS].flatMap(([kind, { properties }]) =>
      filledIn(kind, 'spec', properties?.['spec'] ?? {}),
    );
    expect(found).toEqual([]);
  },
);

const STARTED = '2026-01-01T00:00:00Z';
const ROLLING = {
  state: 'ROLLING_FORWARD',
  targetHash: 'a',
  updatedInstances: 0,
  startedAt: STARTED,
};

test.each<[string, object, readonly string[]]>([
  ['is not seen yet', { observedGeneration: 1 }, ['spec.template.processes']],
  ['runs', { observedGeneration: 2, update: ROLLING }, ['spec.template.processes']],
  ['has finished', { observedGeneration: 2, update: { ...ROLLING, finishedAt: STARTED } }, []],
])('a job is rewritten without a lost field, and its update %s', async (_name, status, fields) => {
  const rewritten = job({}, { metadata: { name: 'a', uid: 'u', generation: 2 }, status });
  const metadata = { name: 'a-1', labels: { 'mezzo.dev/job-uid': 'u' } };
  const harms = decideHarms({
    release: await readRelease('d61e1363'),
    crds: CRDS,
    objects: [rewritten],
    revisions: [{ kind: 'ControllerRevision', metadata, data: PROCESSES }],
  });
  expect(harms.map((harm) => [harm.reason, ...harm.fields])).toEqual(
    fields.map((field) => ['UpdateUnfinished', field]),
  );
});
