import { expect, test } from '@jest/globals';
import type { Container, Pod } from '../../../common/schema/kubeObjects.ts';
import { RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import { mustLeaveFirst } from './discovery.ts';

type PreStop = NonNullable<Container['lifecycle']>['preStop'];

const podWith = (preStop: PreStop, status: Pod['status'] = RUNNING): Pod => {
  const pod = taskPod({ status });
  const lifecycle = preStop === undefined ? {} : { lifecycle: { preStop } };
  const containers = pod.spec.containers.map((container) => ({ ...container, ...lifecycle }));
  return { ...pod, spec: { ...pod.spec, containers } };
};
const quit = { exec: { command: ['nginx', '-s', 'quit'] } } as PreStop;

test.each<[string, Pod, boolean]>([
  ['without a hook', podWith(undefined), true],
  ['whose hook ends the program at once', podWith(quit), true],
  ['whose hook hardly waits', podWith({ sleep: { seconds: 1 } }), true],
  ['whose hook waits for its callers', podWith({ sleep: { seconds: 5 } }), false],
  ['that nobody calls yet', podWith(undefined, { phase: 'Running' }), false],
])(
  'decides whether a task %s must leave its Services before it is stopped',
  (_which, pod, isFirst) => {
    expect(mustLeaveFirst(pod)).toBe(isFirst);
  },
);
