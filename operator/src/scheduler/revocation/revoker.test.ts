import { expect, test } from '@jest/globals';
import { GUEST_SETTING } from '../../../../common/model/guest.ts';
import { NAMESPACES } from '../../../../common/schema/kubeKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { namespaceIn, ownedPod } from '../../../../test/support/ownedPod.ts';

test('the actuator learns of a revocable guest only where Pods are admitted, and nothing is written', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const [, admitted] = [false, true].map((admits) => {
    const namespace = admits ? 'admitted' : 'counted';
    all.api.create(NAMESPACES, namespaceIn('*', { name: namespace, admits }));
    const pod = ownedPod('crunch', { namespace, labels: { [GUEST_SETTING.tier]: 'revocable' } });
    const probe = { exec: { command: ['true'] } };
    const containers = [{ name: 'task', image: 'app:1', livenessProbe: probe }];
    return all.pod({ ...pod, spec: { ...pod.spec, containers } });
  });
  const writes: unknown[] = [];
  all.api.onCommit((commit) => writes.push(commit));
  const { revoker } = new ControllersByHand(all, clock).set;
  const { borrowers } = revoker.answer({ node: 'node-1', isLimiting: true });
  await clock.advance(100);
  expect(borrowers).toEqual([{ uid: admitted?.metadata.uid, terminating: false, cpuMillis: 100 }]);
  expect(writes).toEqual([]);
});

test('a revoked guest gets an event with the cause, even before its PodSet is known', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  all.api.create(NAMESPACES, namespaceIn('*', { name: 'apps', admits: true }));
  const pod = ownedPod('crunch', { labels: { [GUEST_SETTING.tier]: 'revocable' } });
  all.pod({ ...pod, spec: { ...pod.spec, containers: [{ name: 'task', image: 'app:1' }] } });
  const { set, events } = new ControllersByHand(all, clock);
  set.revoker.answer({ node: 'node-1', need: { kind: 'memory', availableBytes: 0 } });
  await clock.advance(100);
  expect(events.lines).toEqual([expect.stringMatching(/TaskRevoked: Pod crunch.* memory/)]);
});
