import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import {
  DEVICE_CLASSES,
  RESOURCE_CLAIM_TEMPLATES,
  RESOURCE_SLICES,
} from '../../../../common/schema/kubeKinds.ts';
import { API_VERSION } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { startsOf } from './decideClaims.ts';
import { gatherDevices } from './gatherDevices.ts';

test('the last device is not free if a task is created for it during the reads', async () => {
  const all = new OperatorWorld(new FakeClock());
  all.node('node-1', { cpu: '2' });
  const gpu = (spec: object, more = {}) => ({ metadata: { name: 'gpu', ...more }, spec });
  const requests = [{ name: 'gpu', exactly: { deviceClassName: 'gpu' } }];
  const pool = { name: 'node-1', generation: 1, resourceSliceCount: 1 };
  const devices = [{ name: 'gpu-0' }];
  all.api.create(DEVICE_CLASSES, gpu({}));
  all.api.create(
    RESOURCE_SLICES,
    gpu({ driver: 'gpu.example.com', nodeName: 'node-1', pool, devices }),
  );
  all.api.create(
    RESOURCE_CLAIM_TEMPLATES,
    gpu({ spec: { devices: { requests } } }, { namespace: 'apps' }),
  );
  const spec = {
    containers: [{ name: 'main', image: 'app:1' }],
    resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'gpu' }],
  };
  const starts = async () =>
    startsOf(await gatherDevices(all, 'apps', { podTemplate: { spec } }, true)).starts;
  expect(await starts()).toBe(1);
  const reading = starts();
  const ownerReferences = [
    { apiVersion: API_VERSION, kind: 'ServiceJob', name: 'train', uid: 'train' },
  ];
  const annotations = { [ANNOTATION.agent]: 'node-1' };
  all.pod({
    metadata: { namespace: 'apps', name: 'train-a-0-0', ownerReferences, annotations },
    spec,
  });
  expect(await reading).toBe(0);
});
