import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  AGENTS,
  type AgentObject,
  API_VERSION,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { nodeOf } from '../support/operatorWorld.ts';
import { pretendKubelet } from '../support/pretendKubelet.ts';
import { startOperatorIn } from '../support/testOperator.ts';
import { waitFor } from '../support/waitFor.ts';

/** Node names. Each node has capacity for four instances. */
const NAMES = ['node-1', 'node-2', 'node-3'];
const MAX_INSTANCES = 12;
const REPORT_MS = 5_000;
const JOB = { namespace: 'web', name: 'shop' };

let clock: FakeClock;
let api: FakeApiServer;
let operator: Operator;
/** Nodes whose agents report. */
let reporting: Set<string>;

beforeEach(async () => {
  clock = new FakeClock();
  api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  pretendKubelet({ api, startMs: 500 });
  for (const name of NAMES) api.create(NODES, nodeOf(name, { cpu: '4', memory: '8Gi', pods: '9' }));
  operator = await startOperatorIn(api, clock);
  reporting = new Set(NAMES);
  const report = (): void => {
    for (const name of reporting) operator.usage.report(name, []);
    clock.setTimer(REPORT_MS, report);
  };
  report();
  const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
  const spec = { role: '*', instances: 3, template };
  const job = { apiVersion: API_VERSION, kind: 'ServiceJob', metadata: JOB, spec };
  api.create(SERVICE_JOBS, job);
  await clock.advance(30_000);
});
afterEach(async () => {
  await Promise.all([operator.stop(), clock.advance(1_000)]);
});

/** Returns the running Pods, optionally only on one node. */
const running = (node?: string): readonly string[] =>
  ([...api.all(PODS)] as Pod[])
    .filter(
      ({ spec, status }) =>
        status?.phase === 'Running' && (node ?? spec.nodeName) === spec.nodeName,
    )
    .map(({ metadata }) => metadata.uid ?? '');
const scale = (instances: number): void => {
  api.patch(SERVICE_JOBS, JOB, 'merge', { spec: { instances } });
};
const whyPending = (): string =>
  (api.get(SERVICE_JOBS, JOB) as ServiceJobObject).status?.pending?.summary ?? '';
/** Returns the reason why the agent accepts no tasks, or undefined if it accepts them. */
const closedFor = (name: string): string | undefined => {
  const { status } = api.get(AGENTS, { name }) as AgentObject;
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  return ready?.status === 'True' ? undefined : ready?.reason;
};

test('a node whose node agent stops reporting keeps its tasks, but gets no new tasks until reports resume', async () => {
  const before = running('node-3');
  expect(before).toHaveLength(1);
  reporting.delete('node-3');
  await clock.advance(25_000);
  expect(NAMES.map(closedFor)).toEqual([undefined, undefined, 'AgentSuspect']);
  scale(MAX_INSTANCES);
  await clock.advance(20_000);
  expect(running('node-3')).toEqual(before);
  expect(running()).toHaveLength(8 + before.length);
  expect(whyPending()).toContain('1 agent may be down, since its node agent has stopped reporting');

  reporting.add('node-3');
  await waitFor(clock, () => running().length === MAX_INSTANCES, 15_000);
  expect(running('node-3')).toEqual(expect.arrayContaining([...before]));
  expect(closedFor('node-3')).toBeUndefined();
});

test('a node that is still Ready two minutes after its node agent stopped reporting gets new tasks again', async () => {
  reporting.delete('node-3');
  await clock.advance(25_000);
  scale(MAX_INSTANCES);
  await clock.advance(60_000);
  expect(running().length).toBeLessThan(MAX_INSTANCES);
  await waitFor(clock, () => running().length === MAX_INSTANCES, 60_000);
});

test('while no agent can reach the operator, tasks still start on every node', async () => {
  reporting.clear();
  await clock.advance(25_000);
  expect(NAMES.map(closedFor)).toEqual([undefined, undefined, undefined]);
  scale(MAX_INSTANCES);
  await waitFor(clock, () => running().length === MAX_INSTANCES, 15_000);
});
