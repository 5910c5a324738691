import { expect, test } from '@jest/globals';
import type { AccessReviewer } from '../../../../../common/access/accessReview.ts';
import { OPERATOR_REPLY_CODEC } from '../../../../../common/schema/mesos/operatorCodec.ts';
import type { WireObject } from '../../../../../common/schema/mesos/proto/types.ts';
import { AN_AGENT } from '../../../../../test/support/clusterOf.ts';
import { viewedFramework, viewedTask, viewOf } from '../../../../../test/support/clusterViews.ts';
import { taskIndexSteps } from '../../../mesosAdmin/state/taskIndex.ts';
import type { ClusterView, ViewedTask } from '../../../mesosAdmin/state/types.ts';
import { atOnce, mapInSteps } from '../../../runtime/inSlices.ts';
import { diffEvents } from './diffEvents.ts';
import { jsonTexts } from './jsonTexts.ts';
import { legacyAgents, legacyState, legacyStateSummary, legacyTasks } from './legacyState.ts';
import type { MasterFacts } from './masterFacts.ts';
import { metricsSnapshot } from './metricsSnapshot.ts';
import { getState } from './v1.ts';
import { visibilityFor, visiblePart } from './visibility.ts';

const TASKS = 3_000;
const AGENTS = 600;
const FACTS = { hostname: 'größe', startMs: 0 } as MasterFacts;
const QUERY = {
  limit: TASKS,
  offset: 0,
  ascending: true,
  frameworkId: undefined,
  taskId: undefined,
};

const read = new Set<ViewedTask>();
const watched = (task: ViewedTask): ViewedTask =>
  new Proxy(task, {
    get(_task, field: keyof ViewedTask) {
      read.add(task);
      return task[field];
    },
  });

const view: ClusterView = {
  ...viewOf(
    ...Array.from({ length: TASKS }, (_none, at) =>
      watched(
        viewedTask(`tâche-${at}`, { agent: `node-${at % AGENTS}`, role: `role-${at % AGENTS}` }),
      ),
    ),
  ),
  agents: Array.from({ length: AGENTS }, (_none, at) => ({ ...AN_AGENT, id: `node-${at}` })),
  frameworks: [viewedFramework('fw-1')],
  counts: {},
};
atOnce(taskIndexSteps(view.tasks));

const json = (reply: object) => mapInSteps(jsonTexts(reply), String);
const stateReply = () => ({ type: 'GET_STATE', get_state: getState(view) });

function* jsonOf(steps: Generator<void, object>) {
  yield* json(yield* steps);
}

async function forOneNamespace() {
  const may: AccessReviewer['may'] = (_principal, question) =>
    Promise.resolve(
      'namespace' in question ? { kind: 'allowed' } : { kind: 'denied', missing: 'it' },
    );
  return visiblePart(view, await visibilityFor(view, { name: 'bob', groups: [] }, { may }));
}

test.each<[string, () => Generator<void> | Promise<Generator<void>>]>([
  ['/state', () => json(legacyState(view, FACTS, undefined))],
  ['/state-summary', () => jsonOf(legacyStateSummary(view, FACTS))],
  ['/slaves', () => json(legacyAgents(view, undefined))],
  ['/tasks', () => jsonOf(legacyTasks(view, QUERY))],
  [
    '/metrics/snapshot',
    () =>
      json(
        metricsSnapshot({ all: view, visible: view, elected: true, uptimeMs: 0, subscribers: 0 }),
      ),
  ],
  ['GET_STATE', () => json(stateReply())],
  ['GET_STATE in protobuf', () => OPERATOR_REPLY_CODEC.toProtoInSteps(stateReply())],
  ['the search for events', () => diffEvents(view, { ...view, tasks: view.tasks.slice(1) })],
  ['the filter for a tenant', forOneNamespace],
])('no step of %s reads a fifth of the tasks', async (_name, begin) => {
  read.clear();
  let most = 0;
  for (const _step of await begin()) {
    most = Math.max(most, read.size);
    read.clear();
  }
  expect(Math.max(most, read.size)).toBeLessThan(TASKS / 5);
});

test.each([
  ['/state', legacyState(view, FACTS, undefined)],
  ['GET_STATE', stateReply()],
])('the texts of %s are its JSON in ASCII', (_name, reply) => {
  const text = [...jsonTexts(reply)].join('');
  expect(Buffer.byteLength(text)).toBe(text.length);
  expect(JSON.stringify(JSON.parse(text)) === JSON.stringify(reply)).toBe(true);
});

test('protobuf has the same bytes in steps, at once, and from plain lists', () => {
  const plain = OPERATOR_REPLY_CODEC.toProto(
    JSON.parse(JSON.stringify(stateReply())) as WireObject,
  );
  expect(atOnce(OPERATOR_REPLY_CODEC.toProtoInSteps(stateReply())).equals(plain)).toBe(true);
  expect(OPERATOR_REPLY_CODEC.toProto(stateReply()).equals(plain)).toBe(true);
});

test('the resources of an agent and of a framework are added up for each role', () => {
  const cpus = (role: string, reserved = {}) =>
    viewedTask(role, { role, resources: { cpus: 500 }, reserved, ports: [] });
  const { tasks } = viewOf(cpus('web'), cpus('db'), cpus('web', { cpus: 100 }));
  const allocated_resources = [
    { allocation_info: { role: 'web' }, role: '*', scalar: { value: 0.9 } },
    { allocation_info: { role: 'web' }, role: 'web', scalar: { value: 0.1 } },
    { allocation_info: { role: 'db' }, role: '*', scalar: { value: 0.5 } },
  ];
  expect(
    JSON.parse(JSON.stringify(getState({ ...view, tasks, agents: [AN_AGENT] }))),
  ).toMatchObject({
    get_agents: { agents: [{ allocated_resources }] },
    get_frameworks: { frameworks: [{ allocated_resources }] },
  });
});
