import { expect, test } from '@jest/globals';
import { BLOCKING_POD_GATE } from '../../../../common/model/blockingPod.ts';
import { agentId, rolePath } from '../../../../common/model/ids.ts';
import { guestPod } from '../../../../test/support/guestPod.ts';
import { holdKey, PURPOSES } from '../../capacity/hold.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import {
  type BlockingPodFacts,
  buildBlockingPod,
  decideBlockingPods,
  needsClaims,
  standsFor,
} from './decideBlockingPods.ts';

const hold = (jobKey: string, instance: number, more: Partial<HoldRequest> = {}): HoldRequest => ({
  purpose: PURPOSES.preemption,
  agent: agentId('A'),
  role: rolePath('web'),
  jobKey,
  instance,
  resources: { cpus: 1000 },
  victims: [],
  ...more,
});
const SETTINGS = {
  namespace: 'mezzo',
  image: 'pause',
  priorityClassName: undefined,
  owner: undefined,
};
const nominated = (request: HoldRequest) => ({
  ...buildBlockingPod(request, SETTINGS),
  status: { nominatedNodeName: 'A' },
});
const [A, B] = [hold('a', 1), hold('b', 2)];
const BOTH = { requests: [], existing: [nominated(A), nominated(B)] };
const arriving = (...keys: string[]) => ({
  arrivingOn: (agent: string) => (agent === 'A' ? keys : []),
});

// biome-ignore format: a table
test.each<Partial<BlockingPodFacts> & { when: string; plan: string }>([
  { when: 'a rival could take held capacity', plan: 'create a#1' },
  { when: 'only some holds are firm', requests: [hold('a', 1, { purpose: PURPOSES.successor }), hold('b', 2, { purpose: PURPOSES.assumed }), hold('c', 3, { purpose: PURPOSES.accumulated })], plan: 'create a#1' },
  { when: 'a hold is empty', requests: [hold('a', 1, { resources: {} }), hold('b', 2, { resources: {}, needs: { cpus: 1 } })], plan: 'create b#2' },
  { when: 'no rival could run there', rivals: [guestPod('r', 'admitted', { cpus: 3 }), guestPod('s', 'admitted', { spec: { nodeSelector: { a: 'b' } } })], plan: '' },
  { when: 'the node is gone', nodeOf: () => undefined, existing: [nominated(A)], plan: 'delete a#1' },
  { when: 'the stand-in exists', existing: [nominated(A)], plan: '' },
  { when: 'it is not nominated yet', existing: [buildBlockingPod(A, SETTINGS)], plan: 'create a#1' },
  { when: 'the hold has grown', existing: [nominated(hold('a', 1, { resources: { cpus: 1 } }))], plan: 'create a#1, delete a#1' },
  { when: 'its Pod is arriving', ...BOTH, ...arriving('b#2'), plan: 'b#2 awaits b#2, delete a#1' },
  { when: 'another stand-in has the same number', requests: [], existing: [nominated(hold('a', 2)), nominated(B)], ...arriving('b#2'), plan: 'b#2 awaits b#2, delete a#2' },
  { when: 'its vacancy has moved to another PodSet', ...BOTH, ...arriving('c#2'), plan: 'b#2 awaits c#2, delete a#1' },
  { when: 'another Pod arrives too', ...BOTH, ...arriving('c#9', 'a#1'), plan: 'a#1 awaits a#1, b#2 awaits c#9' },
])('if $when: $plan', ({ plan, ...facts }) => {
  const nodeOf = (name: string) => ({ name, labels: {}, taints: [], capacity: { cpus: 2000 } });
  const rivals = [guestPod('large', 'admitted', { cpus: 3 }), guestPod('r', 'admitted')];
  const { missing, awaited, surplus } = decideBlockingPods({ requests: [A], rivals, nodeOf, existing: [], ...arriving(), ...facts });
  const steps = [...missing.map((each) => `create ${holdKey(each)}`), ...Array.from(awaited, ([key, pod]) => `${standsFor(pod)} awaits ${key}`), ...surplus.map((pod) => `delete ${standsFor(pod)}`)];
  expect(steps.join(', ')).toBe(plan);
});

test('a stand-in has the size of its hold, and a gate that keeps it from running', () => {
  const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'mezzo', uid: 'u' };
  expect(buildBlockingPod(A, { ...SETTINGS, priorityClassName: 'high', owner })).toMatchObject({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: expect.stringMatching(/^stand-in-\w+$/),
      namespace: 'mezzo',
      ownerReferences: [owner],
    },
    spec: {
      priorityClassName: 'high',
      schedulingGates: [{ name: BLOCKING_POD_GATE }],
      containers: [{ name: 'stand-in', image: 'pause', resources: { requests: { cpu: '1' } } }],
    },
  });
});

test('a Pod needs kube-scheduler for a volume claim, or for what the node does not advertise', () => {
  const node = {
    metadata: { name: 'A' },
    status: { allocatable: { cpu: '2' }, capacity: { cpu: '2' } },
  };
  const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'c' } }];
  const containers = [{ name: 'c', image: 'c', resources: { requests: { 'a.io/nic': '1' } } }];
  const pods = [{}, { volumes }, { containers }].map((spec) => guestPod('p', 'admitted', { spec }));
  expect(pods.map((pod) => needsClaims(pod, node))).toEqual([false, true, true]);
});
