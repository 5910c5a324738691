import { expect, test } from '@jest/globals';
import { decideAdmission } from '../../cli/src/doctor/decideAdmission.ts';
import { describeAdmission } from '../../cli/src/doctor/describeAdmission.ts';
import type { PodFact } from '../../cli/src/doctor/facts.ts';
import { podFactOf } from '../../cli/src/doctor/podFact.ts';
import { rolesByPath } from '../../cli/src/doctor/tenants.ts';
import type { PreviewedPod } from '../../common/schema/http/whatIf.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { tenancyOf } from '../../common/schema/roleAccess.ts';
import { decideGuest } from '../../operator/src/guests/decideGuest.ts';
import { HEALTHY, pod, role } from '../support/doctorFacts.ts';

function admit(fact: Partial<PodFact>, previewed: Partial<PreviewedPod> = {}) {
  const pods = [{ name: 'web-1', role: 'shop', isPreemptible: true, ...previewed }];
  const snapshot = {
    facts: { ...HEALTHY, pods: [pod({ ...fact, isPreemptible: false })] },
    unread: {},
  };
  return decideAdmission(snapshot, [{ name: fact.namespace ?? 'shop' }], {
    pods,
    victims: [],
    truncated: false,
  });
}

test.each<[string, boolean, Partial<PodFact>, Partial<PreviewedPod>]>([
  ['', true, {}, {}],
  ['', true, { stateSign: 'runs redis', hasController: false }, { isPreemptible: false }],
  ['EvictableDatabase', false, { stateSign: 'runs redis' }, {}],
  ['SettingsRefused', false, {}, { refusal: 'no such tier' }],
  ['NotReplaced', true, { hasController: false }, {}],
  ['EvictionBlocked', true, {}, { obstacle: 'a budget' }],
  ['NamespaceWithoutRole', true, { namespace: 'default' }, {}],
  ['OutOfReach', false, { namespace: 'other' }, {}],
])('--admit finds "%s", and ok is %s', (checks, ok, fact, previewed) => {
  const admission = admit(fact, previewed);
  expect([admission.findings.map(({ check }) => check).join(), admission.ok]).toEqual([checks, ok]);
});

test('--admit says that a namespace is admitted already, and counts the victims that it may not name', () => {
  expect(
    describeAdmission({ ...admit({}), isAdmitted: true, hiddenVictims: 2, truncated: true }),
  ).toMatch(
    /admitted already, and 1 Pod can.*2 Pods would be stopped.*may not list 2.*ended at its limit/s,
  );
});

test('--admit keeps Pods of the same name in two namespaces apart', () => {
  const names = ['default', 'shop'];
  const pods = names.map((namespace) => pod({ namespace, title: `Deployment ${namespace}/web` }));
  const previewed = names.map((namespace) => ({
    namespace,
    name: 'web-1',
    role: namespace,
    isPreemptible: namespace === 'shop',
  }));
  const admission = decideAdmission(
    { facts: { ...HEALTHY, pods }, unread: {} },
    names.map((name) => ({ name })),
    { pods: previewed, victims: [], truncated: false },
  );
  expect(admission.owners).toMatchObject([
    { owner: 'Deployment default/web', evictable: [] },
    { owner: 'Deployment shop/web', evictable: ['web-1'] },
  ]);
  expect(describeAdmission(admission)).toContain('on namespaces default, shop, 1 Pod could');
});

test('--admit tells essential Pods from spare ones', () => {
  expect(describeAdmission(admit({}, { isEssential: true }))).toMatch(
    /SPARE +ESSENTIAL\n.* 1 +0 +1\n\nEssential Pods.*Even then.*PodDisruptionBudget one disruption/,
  );
  expect(describeAdmission(admit({}))).toMatch(/ 1 +1 +0\n\nNo Pod/);
});

const RELEASED = {
  role: 'shop',
  tier: 'preemptible',
  priority: 0,
  set: 'db',
  instance: 0,
  at: '2026-01-01T00:00:00Z',
};
const ANNOTATIONS = [
  {},
  ...['production', 'preemptible', 'prod'].map((tier) => ({ 'mezzo.dev/tier': tier })),
  ...['own', 'copied'].map((uid) => ({
    'mezzo.dev/tier': 'production',
    'mezzo.dev/admitted-as': JSON.stringify({ ...RELEASED, uid }),
  })),
];
const HOMES = [undefined, ['production'], ['preemptible']].flatMap((tiers) =>
  [true, false].flatMap((isAdmitted) =>
    [true, false].map((protectsStateful) => ({
      isAdmitted,
      protectsStateful,
      role: role({ tiers }),
    })),
  ),
);

test.each(ANNOTATIONS)(
  'the command and the operator agree whether a database with %j is preemptible',
  (annotations) => {
    const ownerReferences = [
      { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid: 'db', controller: true },
    ];
    const database: Pod = {
      metadata: { name: 'db-0', namespace: 'shop', uid: 'own', annotations, ownerReferences },
      spec: { nodeName: 'node-1', containers: [] },
    };
    const guests = HOMES.map((home) =>
      decideGuest(database, {
        ...home,
        admits: home.isAdmitted,
        tenancy: () => tenancyOf(rolesByPath([home.role]), []),
        allowances: { recordOf: () => undefined, coveredIn: () => [], hasPaid: () => false },
        namespaceRole: undefined,
        parent: undefined,
        isNodeDown: false,
        hasOwnNode: false,
      }),
    );
    expect(HOMES.map((home) => podFactOf(database, home)?.isPreemptible)).toEqual(
      guests.map((guest) => guest?.isEvictable === true && guest.tier !== 'production'),
    );
  },
);
