import { expect, test } from '@jest/globals';
import { NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import { RecordingLogger } from '../../../test/support/agent/recordingLogger.ts';
import { directClient } from '../../../test/support/fakeApi/directTransport.ts';
import { FakeApiServer } from '../../../test/support/fakeApiServer.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { GateProbe } from './gateProbe.ts';

// The fake API server has no gate. test/integration/chart/guests.test.ts probes the real ones.

/** Probes three times. The first `refusals` Pods are refused, as by a full ResourceQuota. */
async function probeThrice(admitted: readonly string[], refusals = 0) {
  const server = new FakeApiServer({ clock: new FakeClock() });
  server.create(NAMESPACES, { metadata: { name: 'plain' } });
  for (const name of admitted)
    server.create(NAMESPACES, { metadata: { name, labels: { 'mezzo.dev/admit': 'true' } } });
  let pods = 0;
  const kube = directClient(server, 'operator', (call) =>
    call.startsWith('create pods') && ++pods <= refusals ? 'exceeded quota' : undefined,
  );
  const log = new RecordingLogger();
  const results: string[] = [];
  const onResult = (result: string) => results.push(result);
  const probe = new GateProbe({ kube, log, onResult, namespace: 'mezzo-system', image: 'a' });
  for (let round = 0; round < 3; round++) await probe.run();
  const lines = log.lines.map(({ level, fields }) => `${level} ${String(fields['namespace'])}`);
  return { results, lines };
}

test('reports nothing without a namespace whose Pods get the gate', async () => {
  expect(await probeThrice(['kube-extra', 'mezzo-system'])).toEqual({ results: [], lines: [] });
});

test('moves past namespaces that refuse the Pod, three at a time, and logs every failure', async () => {
  expect(await probeThrice(['a', 'b', 'c', 'd', 'e', 'f'], 4)).toEqual({
    results: ['inconclusive', 'failed', 'failed'],
    lines: ['warn c', 'error e', 'error e'],
  });
});

test('warns once if no namespace accepts the Pod', async () => {
  expect((await probeThrice(['a'], 3)).lines).toEqual(['warn a']);
});
