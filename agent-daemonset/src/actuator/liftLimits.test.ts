import { expect, test } from '@jest/globals';
import { MemoryHostFiles } from '../../../test/support/agent/memoryHostFiles.ts';
import { FakeCgroupfs } from '../../../test/support/fakeCgroupfs.ts';
import type { CgroupFiles } from '../ports/cgroupFiles.ts';
import { findCgroupLayout, listPodCgroups } from '../usage/cgroupLayout.ts';
import { NO_QUOTA, ourQuota, writeQuota } from './cpuLimit.ts';
import { liftLimits } from './liftLimits.ts';
import { OwnQuotas } from './ownQuotas.ts';

const OWN = new OwnQuotas({ read: () => undefined, write: () => undefined });
const PATHS = { proc: '/proc', sys: '/sys' };
const UID = '33333333-aaaa-4bbb-8ccc-000000000001';

function limitedNode(): FakeCgroupfs {
  const files = new FakeCgroupfs({ version: 2 });
  files.add({ uid: UID, qos: 'besteffort', requestMillis: 0, demandMillis: 0 });
  const layout = findCgroupLayout(files, '/sys', '/');
  if (layout === undefined) throw new Error('no cgroups');
  for (const { path } of listPodCgroups(files, layout))
    writeQuota(files, layout, path, { from: NO_QUOTA, to: ourQuota(80) });
  return files;
}

test('reports the Pods whose limit could not be lifted, with the error code', () => {
  const files = limitedNode();
  files.isReadOnly = true;
  expect(liftLimits(files, PATHS, '/', OWN)).toEqual({
    lifted: 0,
    kept: [{ pod: UID, code: 'EROFS' }],
  });
  files.isReadOnly = false;
  expect(liftLimits(files, PATHS, '/', OWN)).toEqual({ lifted: 1, kept: [] });
  expect(files.quotaMillis(UID)).toBeUndefined();
});

test('does not report a failure for a Pod that is deleted while its limit is being lifted', () => {
  const files = limitedNode();
  files.vanishing.add(UID);
  expect(liftLimits(files, PATHS, '/', OWN)).toEqual({ lifted: 0, kept: [] });
});

test('returns undefined if there are no Pod cgroups', () => {
  const none = new MemoryHostFiles();
  const files: CgroupFiles = Object.assign(none, {
    write: () => undefined,
    refusal: () => undefined,
  }) as never;
  expect(liftLimits(files, PATHS, '/', OWN)).toBeUndefined();
});
