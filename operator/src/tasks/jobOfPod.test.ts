import { expect, test } from '@jest/globals';
import { LABEL } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { API_VERSION } from '../../../common/schema/mezzoKinds.ts';
import { taskPod } from '../../../test/support/operatorWorld.ts';
import { jobOfPod } from './jobOfPod.ts';
import { isCreatedByMezzo, taskViewOf } from './taskView.ts';

const owner = {
  apiVersion: API_VERSION,
  kind: 'ServiceJob',
  name: 'shop',
  uid: 'uid-shop',
  controller: true,
};
const plain = taskPod();
const made = (labels: Pod['metadata']['labels'], name = 'shop-abcde-3-1'): Pod => ({
  ...plain,
  metadata: { ...plain.metadata, name, labels: labels ?? {}, ownerReferences: [owner] },
});
const IDENTITY = { key: 'ServiceJob/apps/shop', uid: 'uid-shop', instance: 3, generation: 1 };

test.each([
  LABEL.framework,
  LABEL.job,
  LABEL.jobKind,
  LABEL.jobUid,
  LABEL.instance,
  LABEL.generation,
])("a Pod remains its job's instance when the label %s is edited or removed", (label) => {
  const { [label]: _removed, ...rest } = plain.metadata.labels ?? {};
  for (const pod of [made({ ...rest, [label]: '7' }), made(rest), made({})]) {
    expect(isCreatedByMezzo(pod)).toBe(true);
    expect(jobOfPod(pod)).toEqual(IDENTITY);
    expect(taskViewOf(pod)).toMatchObject({
      framework: 'mezzo-jobs',
      jobUid: 'uid-shop',
      instance: 3,
      generation: 1,
    });
  }
});

test('a Pod created by another client is not an instance of a job, even if it names the job as its owner', () => {
  const pod = made({ app: 'helper' }, 'shop-helper');
  expect([isCreatedByMezzo(pod), jobOfPod(pod)]).toEqual([false, undefined]);
});

test('a Pod without an owner is identified by its labels', () => {
  const { ownerReferences: _none, ...metadata } = made({
    ...plain.metadata.labels,
    [LABEL.instance]: '3',
    [LABEL.generation]: '1',
  }).metadata;
  expect(jobOfPod({ ...plain, metadata })).toEqual(IDENTITY);
});
