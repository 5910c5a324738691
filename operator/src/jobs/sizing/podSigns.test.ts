import { expect, test } from '@jest/globals';
import type { Container, ContainerStatus, Pod } from '../../../../common/schema/kubeObjects.ts';
import { killedAtBytes, mayBeThrottled } from './podSigns.ts';

const MIB = 2 ** 20;
const SINCE_MS = Date.parse('2026-01-02T00:00:00Z');

const container = (name: string, more: Partial<Container> = {}): Container => ({
  name,
  image: 'app:1',
  ...more,
});
const withMemory = (memory: string): Partial<Container> => ({
  resources: { requests: { memory }, limits: { memory } },
});
const end = (name: string, finishedAt: string, reason: string): ContainerStatus => ({
  name,
  state: { waiting: { reason: 'CrashLoopBackOff' } },
  lastState: { terminated: { exitCode: 137, reason, finishedAt } },
});
const killed = (name: string): ContainerStatus => end(name, '2026-01-02T00:00:01Z', 'OOMKilled');
const pod = (spec: Pod['spec'], status: Pod['status'] = {}): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'p' },
  spec,
  status,
});

interface Row {
  readonly name: string;
  readonly spec: Pod['spec'];
  readonly status: Pod['status'];
  readonly mib: number | undefined;
}

const APP = container('app', withMemory('100Mi'));
const PROXY = container('proxy', { ...withMemory('30Mi'), restartPolicy: 'Always' });

const ROWS: readonly Row[] = [
  {
    name: 'a killed container is counted at its limit',
    spec: { containers: [APP] },
    status: { containerStatuses: [killed('app')] },
    mib: 100,
  },
  {
    name: 'other containers are counted at their full requests',
    spec: { containers: [APP, container('cache', withMemory('900Mi'))], initContainers: [PROXY] },
    status: { containerStatuses: [killed('app')] },
    mib: 1030,
  },
  {
    name: 'a sidecar counts as a regular container',
    spec: { containers: [APP], initContainers: [PROXY] },
    status: { initContainerStatuses: [killed('proxy')] },
    mib: 130,
  },
  {
    name: 'an init container runs alone',
    spec: { containers: [APP], initContainers: [container('load', withMemory('50Mi'))] },
    status: { initContainerStatuses: [killed('load')] },
    mib: 50,
  },
  {
    name: 'a container without a limit is counted at the Pod limit',
    spec: { containers: [container('app')], resources: { limits: { memory: '70Mi' } } },
    status: { containerStatuses: [killed('app')] },
    mib: 70,
  },
  {
    name: 'a Pod without any limit is counted at its requests',
    spec: { containers: [container('app', { resources: { requests: { memory: '60Mi' } } })] },
    status: { containerStatuses: [killed('app')] },
    mib: 60,
  },
  {
    name: 'an old kill is ignored',
    spec: { containers: [APP] },
    status: { containerStatuses: [end('app', '2026-01-01T23:00:00Z', 'OOMKilled')] },
    mib: undefined,
  },
  {
    name: 'a container that ended for another reason is ignored',
    spec: { containers: [APP] },
    status: { containerStatuses: [end('app', '2026-01-02T00:00:01Z', 'Error')] },
    mib: undefined,
  },
];

test.each(ROWS)('memory at an OOM kill: $name', ({ spec, status, mib }) => {
  const bytes = killedAtBytes(pod(spec, status), SINCE_MS);
  expect(bytes === undefined ? undefined : bytes / MIB).toBe(mib);
});

const cpus = (cpu: string): Partial<Container> => ({ resources: { limits: { cpu } } });

test.each<[string, Pod['spec'], boolean]>([
  ['a container at its limit', { containers: [container('a', cpus('200m'))] }, true],
  ['a Pod at its limit', { containers: [container('a')], ...cpus('200m') }, true],
  ['a Pod far below its limit', { containers: [container('a')], ...cpus('1') }, false],
  ['a Pod without limits', { containers: [container('a')] }, false],
])('detects whether %s may have been throttled', (_name, spec, isSo) => {
  expect(mayBeThrottled(pod(spec), 195)).toBe(isSo);
});
