import { expect, test } from '@jest/globals';
import { recountingCluster } from '../../../../test/support/placement/handCluster.ts';
import { cpuTask } from '../../../../test/support/placement/smallCluster.ts';
import { seenPodOf } from '../seenPod.ts';
import { PodAffinity } from './podAffinity.ts';

function podOf(app: string, avoided: readonly string[]) {
  const terms = avoided.map((other) => ({
    topologyKey: 'zone',
    labelSelector: { matchLabels: { app: other } },
  }));
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
  return seenPodOf(cpuTask(app, 1, 'A', { spec: { affinity } }).pod);
}

test.each([
  [[], [], false],
  [['cache'], ['cache'], false],
  [['cache', 'db'], [], true],
  [[], ['cache', 'web'], true],
])('web that avoids %j conflicts with db that avoids %j: %s', (ofWeb, ofDb, expected) => {
  const rules = new PodAffinity(podOf('web', ofWeb).placement, recountingCluster([], []));
  expect(rules.conflictsWith(podOf('db', ofDb))).toBe(expected);
});
