import { expect, test } from '@jest/globals';
import { GUEST_SETTING } from '../../../../common/model/guest.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { NAMESPACES } from '../../../../common/schema/kubeKinds.ts';
import { AGENTS } from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { namespaceIn, ownedPod } from '../../../../test/support/ownedPod.ts';
import { REVOCABLE_CPU } from '../../tasks/taskView.ts';

type Report = 'limits' | 'cannot' | 'silent';

/** Plays one report of the node agent per minute. Returns the events about revoked Pods. */
async function revokedAfter(reports: readonly Report[]): Promise<readonly string[]> {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
  all.make(AGENTS, 'node-1', {});
  all.api.create(NAMESPACES, namespaceIn('*', { name: 'apps', admits: true }));
  for (const [name, memory] of Object.entries({ burstable: '64Mi', besteffort: '0' })) {
    const pod = ownedPod(name, { labels: { [GUEST_SETTING.tier]: 'revocable' } });
    const limits = { [REVOCABLE_CPU]: '200', memory };
    const containers = [{ name: 'task', image: 'app:1', resources: { requests: limits, limits } }];
    all.pod({ ...pod, spec: { ...pod.spec, containers } });
  }
  const operator = new ControllersByHand(all, clock);
  for (const report of reports) {
    const observedAt = isoTime(clock.nowMs());
    const revocable = {
      cpuMillis: 0,
      memoryBytes: 0,
      observedAt,
      limitsBorrowers: report === 'limits',
    };
    if (report !== 'silent')
      all.api.patch(
        AGENTS,
        { name: 'node-1' },
        'merge',
        { status: { revocable } },
        { subresource: 'status' },
      );
    await operator.reconcile('agent', 'node-1');
    await clock.advance(60_000);
  }
  return operator.events.lines.filter((line) => line.includes('TaskRevoked'));
}

test.each<[string, Report[]]>([
  ['is removed', ['limits', 'cannot', 'cannot', 'cannot']],
  ['is gone with its node agent', ['limits', 'silent', 'silent', 'silent', 'silent', 'silent']],
])('only the borrower with requests is evicted when the actuator %s', async (_how, reports) => {
  expect(await revokedAfter(reports)).toEqual([
    expect.stringMatching(/Pod burstable.* no actuator has been able to limit .* on node-1/),
  ]);
});

test('no borrower is evicted while its actuator is replaced, however often', async () => {
  const replaced: Report[] = ['cannot', 'cannot', 'limits'];
  expect(await revokedAfter([...replaced, ...replaced, ...replaced])).toEqual([]);
});
