import { expect, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { storedObjects } from '../release.ts';
import { LONGER_THAN_ANY_TIMEOUT_MS, storedChanges } from '../storedChanges.ts';
import { openStoredCluster } from '../storedCluster.ts';

/** What follows time, agents and frameworks, of which only time goes on here; and what later versions add. */
const MOVES: readonly RegExp[] = [
  /: status\.\S+: nothing became /,
  /^CronJob \S+: status\.(last\w+Time|nextScheduleTime|conditions\.\w+\.message): /,
  // A cron job keeps its newest runs only.
  /^(AdhocJob|Pod) tick-\d+\S* is gone$/,
  /^Framework \S+: status\.(connected|conditions\.\w+\.\w+): /,
  // No node agent reports here.
  /^Agent \S+: status\.conditions\.Ready\.(lastTransitionTime: |status: "True" became "False"$)/,
  /^Agent \S+: status\.conditions\.Ready\.reason: "Offering" became "NodeAgentSilent"$/,
  /^Agent \S+: status\.conditions\.Ready\.message: .* became "the node agent has not reported /,
  /^Role \S+: status\.(used|dominantShare): /,
  // The reason for waiting now names the reservation that has the missing CPU.
  /^ServiceJob wide: status\.(conditions\.Ready\.message|pending\.summary|pending\.heldBack): .*(is reserved for role|"cause":"ReservedForRole)/,
  /^MaintenanceWindow \S+: status\.agents\.0\.tasksLeft: /,
];

test('what 2b77a2c stored stays as it is, and goes on', async () => {
  const objects = await storedObjects('2b77a2c');
  const cluster = await openStoredCluster(objects);
  const { api, clock, illegal } = cluster;
  await clock.advance(LONGER_THAN_ANY_TIMEOUT_MS);

  const changes = storedChanges(objects, api);
  expect(changes.filter((change) => !MOVES.some((move) => move.test(change)))).toEqual([]);
  expect(illegal).toEqual([]);

  // The newest run of the cron job, and the next life of a task that dies, under the name that follows from the former.
  const pods = () => [...api.all(PODS)] as Pod[];
  expect(pods().map(({ metadata }) => metadata.name)).toContainEqual(
    expect.stringMatching(/^tick-29960340-\w+-0-0$/),
  );
  const status = { phase: 'Failed', reason: 'Evicted' };
  const key = { namespace: 'default', name: 'hello-cblt4-0-0' };
  api.patch(PODS, key, 'merge', { status }, { subresource: 'status' });
  await clock.advance(5_000);
  expect(pods().map(({ metadata }) => metadata.name)).toContain('hello-cblt4-0-1');
  await cluster.stop();
}, 180_000);
