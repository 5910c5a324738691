import { expect, test } from '@jest/globals';
import type {
  PersistentVolume,
  PersistentVolumeClaim,
} from '../../../../common/schema/kubeObjects.ts';
import { freeVolumes } from './freeVolumes.ts';

const claim: PersistentVolumeClaim = {
  metadata: { name: 'data', namespace: 'shop' },
  spec: {
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'local',
    resources: { requests: { storage: '1Gi' } },
  },
};
const isFree = (
  spec: Partial<PersistentVolume['spec']>,
  phase: 'Available' | 'Released',
): boolean => {
  const local = {
    accessModes: ['ReadWriteOnce', 'ReadOnlyMany'],
    storageClassName: 'local',
    capacity: { storage: '1Gi' },
  };
  const volume = { metadata: { name: 'pv' }, spec: { ...local, ...spec }, status: { phase } };
  return freeVolumes(claim, [volume]).length === 1;
};

test.each<[string, Partial<PersistentVolume['spec']>, boolean]>([
  ['that fits is free', {}, true],
  ['that is larger is free', { capacity: { storage: '2Gi' } }, true],
  ['that is too small is not free', { capacity: { storage: '1G' } }, false],
  ['of another storage class is not free', { storageClassName: 'fast' }, false],
  ['that is a block device is not free', { volumeMode: 'Block' }, false],
  ['without the access mode is not free', { accessModes: ['ReadOnlyMany'] }, false],
  [
    'that is pre-bound to the claim is free',
    { claimRef: { name: 'data', namespace: 'shop' } },
    true,
  ],
  [
    'that is pre-bound to another claim is not free',
    { claimRef: { name: 'data', namespace: 'bank' } },
    false,
  ],
])('a volume %s', (_what, spec, free) => {
  expect(isFree(spec, 'Available')).toBe(free);
});

test('a Released volume, which holds the data of a deleted claim, is not free', () => {
  expect(isFree({ claimRef: { name: 'old', namespace: 'shop' } }, 'Released')).toBe(false);
  expect(isFree({}, 'Released')).toBe(false);
});

test('the volume of an earlier claim with the same name is not free', () => {
  const claimRef = { name: 'data', namespace: 'shop', uid: 'earlier' };
  expect(isFree({ claimRef }, 'Released')).toBe(false);
});
