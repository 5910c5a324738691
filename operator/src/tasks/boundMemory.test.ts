import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import { withBoundMemory } from './boundMemory.ts';
import { containerResources } from './buildTaskPod.ts';
import { taskViewOf } from './taskView.ts';

const MI = 2 ** 20;

const borrower = (owned: Resources, ...lent: readonly Resources[]): Pod => ({
  metadata: {
    name: 'scan',
    annotations: { [ANNOTATION.resources]: JSON.stringify(formatResources(owned)) },
  },
  spec: {
    containers: lent.map((revocable, at) => ({
      name: `task-${at}`,
      image: 'app',
      resources: containerResources({}, revocable),
    })),
  },
});

const CPU = { cpus: 500 };

test.each([
  ['its own memory', borrower({ mem: 64 * MI, disk: MI }, CPU), undefined, [['64Mi', '64Mi']]],
  ['borrowed memory', borrower({}, { ...CPU, mem: 64 * MI }), undefined, [['0', '64Mi']]],
  [
    'the memory of each task of a group',
    borrower({ mem: 96 * MI }, CPU, CPU),
    [32 * MI, 64 * MI],
    [
      ['32Mi', '32Mi'],
      ['64Mi', '64Mi'],
    ],
  ],
])('a borrower is limited to %s, and is charged as before', (_what, pod, owned, expected) => {
  const bound = withBoundMemory(pod, owned) as Pod;
  const amounts = bound.spec.containers.map(({ resources: { requests, limits } = {} }) => [
    requests?.['memory'],
    limits?.['memory'],
  ]);
  expect(amounts).toEqual(expected);
  const { resources, revocable } = taskViewOf(pod);
  expect(taskViewOf(bound)).toMatchObject({ resources, revocable });
});

test('a borrower without memory stays as it is', () => {
  expect(withBoundMemory(borrower({}, CPU))).toBeUndefined();
});
