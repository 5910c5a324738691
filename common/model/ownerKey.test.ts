import { expect, test } from '@jest/globals';
import { isOwnerKey, ownerKeyOf } from './ownerKey.ts';

test.each([
  ['Deployment', 'web', 'Deployment/apps/web'],
  ['Framework', 'train', 'OtherFramework/apps/train'],
  ['ServiceJob/shop', '../web', 'ServiceJob_shop/apps/_._web'],
])('the owner %s %s cannot be mistaken for a job, or leave its namespace', (kind, name, key) => {
  expect([ownerKeyOf('apps', { kind, name }), isOwnerKey(key)]).toEqual([key, true]);
});
