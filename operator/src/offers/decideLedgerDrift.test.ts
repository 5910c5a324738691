import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Container, Pod } from '../../../common/schema/kubeObjects.ts';
import { guestPod } from '../../../test/support/guestPod.ts';
import type { Ledger } from '../capacity/ledger.ts';
import { REVOCABLE_CPU, REVOCABLE_MEMORY, taskViewOf } from '../tasks/taskView.ts';
import {
  confirmedDrifts,
  type Drift,
  driftOfAgents,
  driftOfAmounts,
  driftOfPods,
  versionEntry,
} from './decideLedgerDrift.ts';

const EMPTY = { tasks: [], lost: new Map(), foreign: new Map() } as unknown as Ledger;
const container = (name: string, cpu: string, more: Partial<Container> = {}): Container => ({
  name,
  image: '',
  resources: { requests: { cpu } },
  ...more,
});
const sidecar = (cpu: string) => container('side', cpu, { restartPolicy: 'Always' });
const podWith = (spec: Partial<Pod['spec']>, more: object = {}) =>
  ({
    metadata: { name: 'a' },
    spec: { nodeName: 'n', containers: [container('app', '1')], ...spec },
    ...more,
  }) as Pod;
const holding = (requested: string, allocated = '0') => ({
  resources: { requests: { cpu: requested } },
  allocatedResources: { cpu: allocated },
});
const INFEASIBLE = [{ type: 'Ready' }, { type: 'PodResizePending', reason: 'Infeasible' }];
const annotated = (text: string, labels = {}) => ({
  metadata: { name: 'a', labels, annotations: { [ANNOTATION.resources]: text } },
});
const TASK = { 'mezzo.dev/framework': 'f' };

function finish<T>(steps: Generator<void, T>): T {
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
}

// biome-ignore format: a table
test.each<[string, Pod, string]>([
  ['containers and sidecars add up', podWith({ initContainers: [sidecar('2')] }), 'cpus 3'],
  ['an init container runs beside earlier sidecars', podWith({ initContainers: [container('i', '3'), sidecar('2'), container('j', '4'), sidecar('1')] }), 'cpus 6'],
  ['a limit stands for a missing request', podWith({ containers: [{ name: 'a', image: '', resources: { limits: { 'nvidia.com/gpu': '1', 'ephemeral-storage': '1Gi' } } }, { name: 'b', image: '' }] }), 'disk 1Gi, gpus 1'],
  ["the Pod's own requests win", podWith({ resources: { requests: { cpu: '5', memory: '1Gi', 'hugepages-2Mi': '2Mi', other: '1' } } }), 'cpus 5, hugepages-2Mi 2Mi, mem 1Gi'],
  ['the overhead adds', podWith({ overhead: { cpu: '1', memory: '1Gi' } }), 'cpus 2, mem 1Gi'],
  ['a shrinking container holds its old size', podWith({}, { status: { containerStatuses: [{ name: 'other', ...holding('9') }, { name: 'app', ...holding('2', '3') }] } }), 'cpus 3'],
  ['so does a sidecar, but no init container', podWith({ initContainers: [container('i', '1'), sidecar('1')] }, { status: { initContainerStatuses: [{ name: 'i', ...holding('9') }, { name: 'side', ...holding('2') }] } }), 'cpus 3'],
  ['a growing container counts its new size', podWith({}, { status: { containerStatuses: [{ name: 'app', ...holding('500m') }] } }), 'cpus 1'],
  ['an infeasible size does not count', podWith({}, { status: { conditions: INFEASIBLE, containerStatuses: [{ name: 'app', ...holding('500m') }] } }), 'cpus 500m'],
  ["the Pod's status includes the overhead", podWith({ resources: { requests: { cpu: '1' } }, overhead: { cpu: '1' } }, { status: holding('4') }), 'cpus 4'],
  ['a task has devices in an annotation', podWith({}, annotated('{"gpus":"2"}', TASK)), 'cpus 1, gpus 2'],
  ['a foreign Pod has none', podWith({}, annotated('{"gpus":"2"}')), 'cpus 1'],
  ['a damaged annotation is empty', podWith({}, annotated('{', TASK)), 'cpus 1'],
  ['so is one that is no object', podWith({}, annotated('"12"', TASK)), 'cpus 1'],
  ['a Pod that has succeeded is free', podWith({}, { status: { phase: 'Succeeded' } }), ''],
  ['a Pod that has failed is free', podWith({}, { status: { phase: 'Failed' } }), ''],
  ['a Pod without a node is free', podWith({ nodeName: '' }), ''],
])('in the recount, %s', (_rule, pod, asked) => {
  const sentences = asked.split(', ').map((each) => each.replace(' ', ' is 0, its Pods ask for '));
  expect(driftOfAmounts([pod], EMPTY)).toEqual(asked ? [{ kind: 'amounts', agent: 'n', message: sentences.join('; ') }] : []);
});

test('the amounts of tasks, lost tasks and foreign Pods agree with their Pods', () => {
  const lent = {
    containers: [
      {
        name: 'a',
        image: '',
        resources: { requests: { [REVOCABLE_CPU]: '500', [REVOCABLE_MEMORY]: '2048' } },
      },
    ],
  };
  const guest = { tier: 'revocable' } as const;
  const [borrower, byDefault] = [
    guestPod('a', 'ready', { spec: lent, guest }),
    guestPod('b', 'ready', { guest, annotations: { [ANNOTATION.resources]: '{"gpus":"1"}' } }),
  ];
  const foreign = new Map([['n', { [REVOCABLE_CPU]: 500_000, [REVOCABLE_MEMORY]: 2_048_000 }]]);
  const ledger = {
    tasks: [taskViewOf(borrower)],
    lost: new Map([['node-1', [taskViewOf(byDefault)]]]),
    foreign,
  } as unknown as Ledger;
  expect(driftOfAmounts([borrower, byDefault, podWith(lent)], ledger)).toEqual([]);
  expect(driftOfAmounts([], ledger)).toMatchObject([{ agent: 'n' }, { agent: 'node-1' }]);
});

test('each agent is compared by itself', () => {
  const pods = [podWith({}), podWith({ nodeName: 'm' }), podWith({})];
  const ledgerOf = () =>
    ({ ...EMPTY, foreign: new Map([['n', { cpus: 2000 }]]) }) as unknown as Ledger;
  expect(
    finish(driftOfAgents(pods, (here) => (here.length === 2 ? ledgerOf() : EMPTY))),
  ).toMatchObject([{ agent: 'm' }]);
});

test('a difference between the cache and the API server counts if two checks find it', () => {
  const pod = (name: string, resourceVersion: string) =>
    podWith({}, { metadata: { name, namespace: 'apps', uid: 'u', resourceVersion } });
  const listed = new Map([pod('same', '1'), pod('old', '2'), pod('new', '3')].map(versionEntry));
  const drifts: Drift[] = [
    { kind: 'outdated', pod: 'apps/old u', version: '2' },
    { kind: 'phantom', pod: 'apps/gone u', version: '4' },
    { kind: 'missing', pod: 'apps/new u', version: '3' },
  ];
  expect(
    finish(driftOfPods(listed, [pod('same', '1'), pod('old', '1'), pod('gone', '4')])),
  ).toEqual(drifts);
  expect(confirmedDrifts(structuredClone(drifts.slice(1)), drifts.slice(0, 2))).toEqual([
    drifts[1],
  ]);
});
