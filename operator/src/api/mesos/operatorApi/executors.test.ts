import { expect, test } from '@jest/globals';
import type { AccessReviewer } from '../../../../../common/access/accessReview.ts';
import { ANNOTATION } from '../../../../../common/model/labels.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { RUNNING, taskPod } from '../../../../../test/support/operatorWorld.ts';
import { viewedExecutors } from '../../../mesosAdmin/state/gatherExecutors.ts';
import type { ClusterView } from '../../../mesosAdmin/state/types.ts';
import { atOnce } from '../../../runtime/inSlices.ts';
import { getExecutors } from './v1.ts';
import { visibilityFor, visiblePart } from './visibility.ts';

/** Builds the Pod of an executor that is still running after its tasks have ended. */
const executorPod = (id: string, more: object = {}, status: Pod['status'] = RUNNING): Pod => ({
  ...taskPod({
    agent: 'node-1',
    annotations: { [ANNOTATION.frameworkId]: 'fw-1', [ANNOTATION.executorId]: id, ...more },
  }),
  status,
});
const custom = { [ANNOTATION.executorInfo]: '{}' };

const view: ClusterView = {
  executors: atOnce(
    viewedExecutors([
      executorPod('Own_1', custom),
      executorPod('Group'),
      executorPod('Group'),
      executorPod('Over', custom, { phase: 'Succeeded' }),
      taskPod(),
    ]),
  ),
  agents: [],
  frameworks: [],
  tasks: [],
  roles: [],
  windows: [],
  inverseAnswers: [],
};

test('every live executor is listed once, with or without tasks', () => {
  const executor = (id: string, type: string): object => ({
    agent_id: { value: 'node-1' },
    executor_info: { executor_id: { value: id }, framework_id: { value: 'fw-1' }, type },
  });
  expect(JSON.parse(JSON.stringify(getExecutors(view)))).toEqual({
    executors: [executor('Own_1', 'CUSTOM'), executor('Group', 'DEFAULT')],
  });
});

test('an executor is visible to callers who may list Pods in its namespace', async () => {
  const access = (namespace: string): AccessReviewer => ({
    may: (_principal, question) =>
      Promise.resolve(
        'namespace' in question && question.namespace === namespace
          ? { kind: 'allowed' }
          : { kind: 'denied', missing: 'it' },
      ),
  });
  const shownIn = async (namespace: string): Promise<number | undefined> => {
    const principal = { name: 'alice', groups: [] };
    const visibility = await visibilityFor(view, principal, access(namespace));
    return atOnce(visiblePart(view, visibility)).executors?.length;
  };
  expect(await shownIn(executorPod('Own_1').metadata.namespace ?? '')).toBe(2);
  expect(await shownIn('elsewhere')).toBe(0);
});
