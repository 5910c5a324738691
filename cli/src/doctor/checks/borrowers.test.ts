import { expect, test } from '@jest/globals';
import { API_VERSION } from '../../../../common/schema/apiGroup.ts';
import { HEALTHY } from '../../../../test/support/doctorFacts.ts';
import { ownedPod } from '../../../../test/support/ownedPod.ts';
import { decideReport } from '../decideReport.ts';
import type { Facts } from '../facts.ts';
import { workOf } from '../gather/gatherSnapshot.ts';
import { templateOf } from '../gather/gatherTemplates.ts';
import { podFactOf } from '../podFact.ts';

const REVOCABLE = { 'mezzo.dev/tier': 'revocable' };
const PLAIN = { namespace: { name: 'apps' } };

const casesOf = (name: string, change: Partial<Facts>) =>
  decideReport({ facts: { ...HEALTHY, ...change }, unread: {} })
    .findings.filter(({ check }) => check === name)
    .flatMap(({ cases }) => cases.map(({ where, detail }) => `${where}: ${detail}`));

/** Builds revocable tasks whose `mem` is 64Mi, from `KIND/OWNER MEMORY_LIMIT [USE]`. */
function tasks(...rows: readonly string[]): Partial<Facts> {
  const built = rows.map((row, at) => {
    const [owner = '', memory = '', mem] = row.split(' ');
    const { metadata, spec } = ownedPod(`task-${at}`, { owner, labels: REVOCABLE });
    const ownerReferences = metadata.ownerReferences?.map((each) => ({
      ...each,
      apiVersion: API_VERSION,
    }));
    const containers = [{ name: 'main', resources: { limits: { memory } } }];
    const pod = { metadata: { ...metadata, ownerReferences }, spec: { ...spec, containers } };
    const use = { namespace: 'apps', name: metadata.name, allocated: { mem: '64Mi' } };
    return {
      fact: podFactOf(pod as never, undefined) ?? [],
      use: { ...use, ...(mem && { used: { mem } }) },
    };
  });
  return { pods: built.flatMap(({ fact }) => fact), taskUse: built.map(({ use }) => use) };
}

test('names each job and framework above its mem, with its largest task', () => {
  const facts = tasks(
    'ServiceJob/index 0 100Mi',
    'ServiceJob/index 0 300Mi',
    'ServiceJob/index 0 65Mi',
    'ServiceJob/index 0 10Mi',
    'Framework/spark 0 70Mi',
    'AdhocJob/fits 0 64Mi',
    'AdhocJob/limited 64Mi 65Mi',
    'AdhocJob/unknown 0',
  );
  expect(casesOf('BorrowerAboveMemory', facts)).toEqual([
    'ServiceJob apps/index: task-1 uses 300Mi, but its mem is 64Mi (3 tasks are above it)',
    'Framework apps/spark: task-4 uses 70Mi, but its mem is 64Mi',
    'AdhocJob apps/unknown: its use is not measured; run doctor again when the node agents report',
  ]);
});

test('names a workload once for each cause, and tells borrowing from other settings', () => {
  const podWith = (name: string, owner: string, labels: Record<string, string>) =>
    podFactOf(ownedPod(name, { owner, labels }), undefined, PLAIN) ?? [];
  const metadata = { namespace: 'apps', name: 'web', labels: REVOCABLE };
  const owner = { metadata, spec: { template: ownedPod('') } };
  const facts = {
    pods: [
      podWith('scan-a', 'Job/scan', REVOCABLE),
      podWith('scan-b', 'Job/scan', REVOCABLE),
      podWith('train-a', 'Job/train', { 'mezzo.dev/gang-size': '2' }),
    ].flat(),
    templates: [templateOf('Deployment', owner as never, PLAIN) ?? []].flat(),
  };
  const causesOf = (name: string) => casesOf(name, facts).map((line) => line.split(', so ')[0]);
  expect(causesOf('RevocableButNotBorrowing')).toEqual([
    'Deployment apps/web: the label is on Deployment web and not on its Pod template',
    'Deployment apps/web: Mezzo does not manage namespace apps',
    'Job apps/scan: Mezzo does not manage namespace apps',
  ]);
  expect(causesOf('SettingIgnored')).toEqual([
    'Job apps/train: Mezzo does not manage namespace apps',
  ]);
});

test("names Mezzo's own jobs whose labels have no effect, until they end", () => {
  const workWith = (title: string, labels: Record<string, string>, more = {}) => {
    const [kind = '', name = ''] = title.split('/');
    const metadata = { namespace: 'apps', name, labels };
    return workOf({ apiVersion: API_VERSION, kind, metadata, ...more });
  };
  const work = [
    workWith('ServiceJob/web', REVOCABLE),
    workWith('ServiceJob/repeats', REVOCABLE, { spec: { tier: 'revocable' } }),
    workWith('AdhocJob/ended', REVOCABLE, { status: { result: 'Succeeded' } }),
    workWith('CronJob/nightly', { 'mezzo.dev/role': 'ml' }, { spec: { jobTemplate: {} } }),
    workWith('PodSet/made-by-mezzo', REVOCABLE),
  ];
  expect(casesOf('RevocableButNotBorrowing', { work })).toEqual([
    'ServiceJob apps/web: ServiceJob web takes its settings from its spec, so mezzo.dev/tier=revocable has no effect; set spec.tier instead',
  ]);
  expect(casesOf('SettingIgnored', { work })).toEqual([
    'CronJob apps/nightly: CronJob nightly takes its settings from its spec, so mezzo.dev/role=ml has no effect; set spec.jobTemplate.spec.role instead',
  ]);
});
