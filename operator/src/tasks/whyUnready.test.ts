import { expect, test } from '@jest/globals';
import {
  probeCommand,
  RUNNER_ANNOTATION,
  RUNNER_DIR,
} from '../../../common/model/processes/runnerLayout.ts';
import type { Container, ContainerStatus, Pod } from '../../../common/schema/kubeObjects.ts';
import { taskStateOf } from './rules/podState.ts';

const running = { running: { startedAt: '2026-01-01T00:00:01Z' } };
const HTTP = { httpGet: { path: '/healthz', port: 8080 } };
const GATE = { readinessGates: [{ conditionType: 'lb.example/ok' }] };

interface Case {
  readonly container?: Partial<Container>;
  readonly state?: Partial<ContainerStatus>;
  readonly spec?: Partial<Pod['spec']>;
  readonly status?: Pod['status'];
  readonly annotations?: Record<string, string>;
  readonly message: string;
}

test.each<Case>([
  {
    state: { state: { terminated: { exitCode: 0 } } },
    spec: { restartPolicy: 'Never' },
    message: 'it exited with 0, and its node is cleaning up',
  },
  {
    container: {
      name: 'task',
      readinessProbe: { exec: { command: probeCommand(RUNNER_DIR, 'active') } },
    },
    state: { name: 'task' },
    message: 'its processes are starting, or already ending; mezzo task status shows them',
  },
  {
    container: {
      name: 'task',
      readinessProbe: { exec: { command: probeCommand(RUNNER_DIR, 'ready') } },
    },
    annotations: { [RUNNER_ANNOTATION.judged]: 'serve' },
    state: { name: 'task' },
    message: 'process serve has not run for long enough yet; mezzo task status shows its runs',
  },
  {
    container: { readinessProbe: HTTP, startupProbe: { tcpSocket: { port: 80 } } },
    state: { started: true },
    message: 'the readinessProbe of container app (GET /healthz on port 8080) has not passed yet',
  },
  {
    container: { readinessProbe: HTTP, startupProbe: { exec: { command: ['cat', '/up'] } } },
    message: 'the startupProbe of container app (`cat /up`) has not passed yet',
  },
  {
    container: { readinessProbe: { grpc: { port: 9000 } } },
    status: {
      conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: '2026-01-01T00:01:00Z' }],
    },
    message: 'no longer ready: the readinessProbe of container app (gRPC on port 9000) fails',
  },
  {
    state: { state: { waiting: { reason: 'PodInitializing' } } },
    spec: {
      initContainers: [{ name: 'proxy', image: 'a', restartPolicy: 'Always', startupProbe: HTTP }],
    },
    status: { initContainerStatuses: [{ name: 'proxy', state: running }] },
    message: 'the startupProbe of sidecar proxy (GET /healthz on port 8080) has not passed yet',
  },
  {
    state: { ready: true },
    spec: GATE,
    message: 'no controller has set its readiness gate lb.example/ok',
  },
  {
    state: { ready: true },
    spec: GATE,
    status: { conditions: [{ type: 'lb.example/ok', status: 'False', message: 'draining' }] },
    message: 'its readiness gate lb.example/ok is False (draining)',
  },
])(
  'an unready task reports: $message',
  ({ container, state, spec, status, annotations = {}, message }) => {
    const pod: Pod = {
      metadata: { name: 'a', labels: { 'pod-template-hash': 'h' }, annotations },
      spec: {
        nodeName: 'node-1',
        containers: [{ name: 'app', image: 'a', ...container }],
        ...spec,
      },
      status: {
        phase: 'Running',
        containerStatuses: [{ name: 'app', ready: false, state: running, ...state }],
        ...status,
      },
    };
    expect(taskStateOf(pod).message).toBe(message);
  },
);
