import { globSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';

/** The files of the operator that may evict or delete a Pod, and why they need not call `killTask`. */
const ALLOWED = {
  'tasks/killTask.ts': 'it is the function',
  'tasks/evictPod.ts': 'it is a part of the function',
  'runtime/guardedApi.ts': 'it passes a request on',
  'runtime/quarantine.ts': 'it passes a request on',
  'tasks/taskWrites.ts': 'the Pod has ended, or is stopping already',
  'tasks/keptPodWrites.ts': 'the Pod has ended',
  'tasks/stopOrphans.ts': 'a user has deleted the job',
  'commands/uninstall/uninstall.ts': 'a user uninstalls Mezzo',
  'mesos/frameworks/status/podWriter.ts': 'the framework has asked for it, or is told why',
  'reservations/volumes/volumeController.ts': "the Pod does Mezzo's own work",
  'scheduler/placeholders/placeholderWriter.ts': 'the Pod runs nothing',
  'scheduler/blockingPods/blockingPods.ts': 'the Pod runs nothing',
};

test('no other file evicts or deletes a Pod without killTask, which records the reason', () => {
  const stopping = globSync('**/*.ts', { cwd: 'operator/src' }).filter(
    (file) =>
      !file.endsWith('.test.ts') &&
      /\.evict\([^)]|\.delete(All)?\(\s*PODS\b|[ (]evictPod\(/.test(
        readFileSync(`operator/src/${file}`, 'utf8'),
      ),
  );
  expect(stopping.filter((file) => !(file in ALLOWED))).toEqual([]);
  expect(stopping).toContain('tasks/killTask.ts');
});
