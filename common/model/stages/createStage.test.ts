import { expect, test } from '@jest/globals';
import { createStage, readBase } from './createStage.ts';
import type { StageApi, StageManifest } from './types.ts';

const stage: StageManifest = {
  apiVersion: 'v1',
  kind: 'Stage',
  metadata: { name: 'shared' },
  spec: {},
};
const forbid = () => Promise.reject(new Error('it is forbidden: User "ann" cannot get it'));
const api: StageApi = {
  find: ({ kind }) => (kind === 'Stage' ? Promise.resolve(stage) : forbid()),
  list: forbid,
  create: forbid,
  patch: forbid,
  pause: forbid,
};

test('a base or Secret that the user may not read is reported with a remedy', async () => {
  await expect(readBase(api, 'shared')).rejects.toThrow('ClusterRole view');
  const inputs = [{ kind: 'Secret', name: 'db', namespace: 'shared', isOptional: false }] as const;
  const plan = { stage, inputs, withheld: [], others: [], jobs: [], names: [], notes: [] };
  await expect(createStage(api, plan)).rejects.toThrow('leave out --secret db');
});
