import { describe, expect, test } from '@jest/globals';
import type {
  DeviceClass,
  DeviceRequest,
  ResourceClaim,
  ResourceSlice,
} from '../../../../common/schema/kubeObjects.ts';
import { type DeviceFacts, decideDevices, type RequestedDevices } from './decideDevices.ts';

const classOf = (name: string, expression: string): [string, DeviceClass] => [
  name,
  { metadata: { name }, spec: { selectors: [{ cel: { expression } }] } },
];
const CLASSES = new Map([
  classOf('gpu', "device.driver == 'gpu.example.com' && device.attributes['x'].type == 'gpu'"),
  classOf('nic', 'device.driver == "nic.example.com"'),
  classOf('any', "device.driver == 'nic.example.com' || device.driver == 'gpu.example.com'"),
]);

const slice = (driver: string, devices: number, place: object, generation = 1): ResourceSlice => ({
  metadata: { name: 'slice' },
  spec: {
    driver: `${driver}.example.com`,
    pool: { name: JSON.stringify(place), generation },
    devices: Array.from({ length: devices }, (_, index) => ({ name: `${driver}-${index}` })),
    ...place,
  },
});
const on = (nodeName: string) => ({ nodeName });

const exactly = (deviceClassName: string, count = 1): DeviceRequest => ({
  exactly: { deviceClassName, count },
});
const template = (...requests: readonly DeviceRequest[]): RequestedDevices => ({
  kind: 'ResourceClaimTemplate',
  name: 'asked',
  requests,
});

/** Builds a claim to which devices of a node have been allocated. */
const taken = (node: string, ...devices: readonly string[]): ResourceClaim => ({
  metadata: { name: 'taken' },
  spec: {},
  status: {
    allocation: {
      devices: {
        results: devices.map((device) => ({
          driver: `${device.split('-')[0]}.example.com`,
          pool: JSON.stringify(on(node)),
          device,
        })),
      },
    },
  },
});

const NODES = ['a', 'b'].map((name) => ({
  name,
  hostname: `host-${name}`,
  labels: { zone: name },
}));

const judge = (asked: RequestedDevices, facts: Partial<DeviceFacts> = {}) => {
  const { constraints, onceFreed, ...verdict } = decideDevices({
    asked: [asked],
    classes: CLASSES,
    slices: [slice('gpu', 4, on('a')), slice('gpu', 1, on('b')), slice('nic', 1, on('a'))],
    claims: [],
    nodes: NODES,
    waiting: 0,
    ...facts,
  });
  return { ...verdict, free: constraints[0]?.values, able: onceFreed?.[0]?.values };
};

test.each<[string, RequestedDevices, Partial<DeviceFacts>, number, readonly string[]]>([
  ['one device each', template(exactly('gpu')), {}, 5, ['host-a', 'host-b']],
  ['two devices each', template(exactly('gpu', 2)), {}, 2, ['host-a']],
  [
    'two devices of one class in two requests',
    template(exactly('gpu'), exactly('gpu')),
    {},
    2,
    ['host-a'],
  ],
  ['one device of each class', template(exactly('gpu'), exactly('nic')), {}, 1, ['host-a']],
  [
    'the first available of two classes',
    template({
      firstAvailable: [{ deviceClassName: 'nic' }, { deviceClassName: 'gpu', count: 4 }],
    }),
    {},
    1,
    ['host-a'],
  ],
  ['a device of any driver', template(exactly('any')), {}, 6, ['host-a', 'host-b']],
  [
    'one device each, excluding allocated devices',
    template(exactly('gpu')),
    { claims: [taken('a', 'gpu-0', 'gpu-3'), taken('b', 'gpu-0')] },
    2,
    ['host-a'],
  ],
  [
    'one device each, excluding devices that other tasks wait for',
    template(exactly('gpu')),
    { waiting: 3 },
    2,
    ['host-a', 'host-b'],
  ],
  [
    'one device each from a republished pool',
    template(exactly('gpu')),
    { slices: [slice('gpu', 4, on('a')), slice('gpu', 1, on('a'), 2)] },
    1,
    ['host-a'],
  ],
  [
    'one network-attached device each',
    template(exactly('gpu')),
    {
      slices: [
        slice('gpu', 3, {
          nodeSelector: {
            nodeSelectorTerms: [{ matchExpressions: [{ key: 'zone', operator: 'Exists' }] }],
          },
        }),
      ],
    },
    3,
    ['host-a', 'host-b'],
  ],
])('starts tasks that request %s', (_what, asked, facts, most, free) => {
  const verdict = judge(asked, facts);
  expect(verdict).toMatchObject({ most, free, boundLater: true, oneByOne: false });
  expect([verdict.fault, verdict.busy]).toEqual([undefined, undefined]);
});

test('starts no new task when no device is free, but allows a task to replace another', () => {
  const claims = [taken('a', 'nic-0')];
  expect(judge(template(exactly('nic')), { claims })).toMatchObject({
    busy: expect.stringMatching(/^no devices are free for ResourceClaimTemplate asked; stop/),
    most: 0,
    free: [],
    able: ['host-a'],
  });
});

test('reports a template error if no agent has the requested devices, and does not kill waiting tasks', () => {
  expect(judge(template(exactly('nic', 2)))).toMatchObject({
    fault: expect.stringMatching(/^no node has the devices that ResourceClaimTemplate asked/),
    exceptWaiting: true,
  });
});

describe('a ResourceClaim shared by Pods', () => {
  const shared = (status?: ResourceClaim['status']): RequestedDevices => ({
    ...template(exactly('gpu')),
    kind: 'ResourceClaim',
    shared: { metadata: { name: 'asked' }, spec: {}, ...(status === undefined ? {} : { status }) },
  });
  const matchFields = [{ key: 'metadata.name', operator: 'In' as const, values: ['b'] }];
  const allocation = { nodeSelector: { nodeSelectorTerms: [{ matchFields }] } };

  test('is allocated with the first Pod, and the other Pods wait until it is allocated', () => {
    expect(judge(shared())).toMatchObject({ oneByOne: true });
    expect(judge({ ...shared(), waiting: 'web-0' }).busy).toMatch(/being allocated for Pod web-0$/);
  });

  test("lets more Pods start on the agent that has the claim's devices, regardless of how many devices are free", () => {
    const verdict = judge(shared({ allocation }), { claims: [taken('b', 'gpu-0')] });
    expect(verdict).toMatchObject({ free: ['host-b'], oneByOne: false });
    expect(verdict).not.toHaveProperty('most');
    expect(verdict).not.toHaveProperty('busy');
  });

  test('is used by 256 Pods at most', () => {
    const reservedFor = Array.from({ length: 256 }, () => ({}));
    expect(judge(shared({ allocation, reservedFor })).busy).toMatch(/used by 256 Pods/);
  });
});
