import { describe, expect, test } from '@jest/globals';
import type { Container, Pod } from './kubeObjects.ts';
import { podRequests } from './podRequests.ts';

const container = (cpu: string, more: Partial<Container> = {}): Container => ({
  name: 'c',
  image: 'x',
  resources: { requests: { cpu } },
  ...more,
});
const podOf = (spec: Partial<Pod['spec']>): Pod => ({
  metadata: { name: 'p' },
  spec: { containers: [], ...spec },
});
const SIDECAR = { restartPolicy: 'Always' };
const start = {
  initContainers: [container('500m'), container('100m', SIDECAR), container('900m')],
};
const RUNTIME = { overhead: { cpu: '120m' } };

describe("a Pod's effective request is", () => {
  test.each<[string, Partial<Pod['spec']>, number]>([
    ['the sum of its containers', { containers: [container('200m'), container('300m')] }, 500],
    [
      'its largest init container, if that is larger',
      { containers: [container('100m')], initContainers: [container('300m'), container('700m')] },
      700,
    ],
    [
      'the sum of its containers, if that is larger',
      { containers: [container('1')], initContainers: [container('700m')] },
      1000,
    ],
    [
      'sidecars run beside the containers',
      { containers: [container('1')], initContainers: [container('250m', SIDECAR)] },
      1250,
    ],
    [
      'an init container runs beside the sidecars before it',
      {
        containers: [container('100m')],
        initContainers: [container('250m', SIDECAR), container('800m')],
      },
      1050,
    ],
    [
      'an init container before the sidecar runs alone',
      {
        containers: [container('100m')],
        initContainers: [container('800m'), container('250m', SIDECAR)],
      },
      800,
    ],
    [
      'the overhead of its runtime comes on top',
      { containers: [container('1')], overhead: { cpu: '50m' } },
      1050,
    ],
    [
      'a limit without a request counts as the request',
      { containers: [container('0', { resources: { limits: { cpu: '400m' } } })] },
      400,
    ],
    [
      'a request of one resource does not hide the limit of another',
      {
        containers: [
          container('0', { resources: { requests: { memory: '1Gi' }, limits: { cpu: '400m' } } }),
        ],
      },
      400,
    ],
    ['all of that together', { containers: [container('600m')], ...start, ...RUNTIME }, 1120],
    [
      'what the Pod asks for as a whole, in place of what its containers do',
      {
        containers: [container('600m')],
        ...start,
        ...RUNTIME,
        resources: { requests: { cpu: '1500m' } },
      },
      1620,
    ],
  ])('%s', (_sentence, spec, cpus) => {
    expect(podRequests(podOf(spec))['cpus']).toBe(cpus);
  });
});

test("the sum of its containers' requests, for resources that cannot be requested at Pod level", () => {
  const disk = (amount: string) => ({ requests: { 'ephemeral-storage': amount } });
  const containers = [container('1', { resources: disk('1Ki') })];
  const spec = { containers, resources: { requests: { cpu: '4', memory: '1Gi' } } };
  expect(podRequests(podOf(spec))).toEqual({ cpus: 4000, mem: 2 ** 30, disk: 1024 });
});

describe('a Pod that is being resized counts', () => {
  const resized = (
    asks: string,
    has: { readonly now: string; readonly soon?: string },
    reason?: string,
  ): Pod => {
    const conditions = [{ type: 'PodResizePending', status: 'True', reason: reason ?? '' }];
    return {
      metadata: { name: 'p', generation: 2 },
      spec: { containers: [container(asks)] },
      status: {
        containerStatuses: [
          {
            name: 'c',
            allocatedResources: { cpu: has.soon ?? has.now },
            resources: { requests: { cpu: has.now } },
          },
        ],
        ...(reason === undefined ? {} : { conditions }),
      },
    };
  };
  test.each<[string, Pod, number]>([
    ['what it will have, while it grows', resized('2', { now: '1' }), 2000],
    ['what it still has, while it shrinks', resized('1', { now: '2', soon: '1' }), 2000],
    ['what is set aside for it', resized('1', { now: '1', soon: '3' }), 3000],
    ['what it asks for, while that has to wait', resized('2', { now: '1' }, 'Deferred'), 2000],
    ['what it has, where it can get no more', resized('9', { now: '1' }, 'Infeasible'), 1000],
  ])('%s', (_sentence, pod, cpus) => {
    expect(podRequests(pod)['cpus']).toBe(cpus);
  });
  test('the Pod-level resources in its status, without counting the overhead twice', () => {
    const pod: Pod = {
      metadata: { name: 'p', generation: 2 },
      spec: { containers: [], ...RUNTIME, resources: { requests: { cpu: '1' } } },
      status: { resources: { requests: { cpu: '2120m' } } },
    };
    expect(podRequests(pod)['cpus']).toBe(2120);
  });
});
