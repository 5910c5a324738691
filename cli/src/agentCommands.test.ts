import { expect, test } from '@jest/globals';
import { notesOf, stateOf } from './agentCommands.ts';
import type { WindowObject } from './objects.ts';

type Status = NonNullable<WindowObject['status']>;
const window = (spec: WindowObject['spec'], status: Status): WindowObject => ({
  kind: 'MaintenanceWindow',
  metadata: { name: 'rack-7' },
  spec,
  status,
});
const found = [{ name: 'node-1' }];

test.each<[string, WindowObject, string]>([
  ['names it', window({ agents: ['node-1'] }, { phase: 'Active' }), 'draining'],
  ['selects it by label', window({}, { phase: 'Active', agents: found }), 'draining'],
  ['only freezes', window({ mode: 'Freeze' }, { phase: 'Active', agents: found }), 'frozen'],
  ['is over', window({}, { phase: 'Done', agents: found }), 'active'],
  ['applies to other nodes', window({ agents: ['node-2'] }, { phase: 'Active' }), 'active'],
])('derives the state of an agent when a maintenance window %s', (_what, maintenance, state) => {
  const ready = { type: 'Ready', status: 'True', reason: 'AgentReady', message: '' };
  const agent = { kind: 'Agent', metadata: { name: 'node-1' }, status: { conditions: [ready] } };
  expect(stateOf(agent, [maintenance])).toBe(state);
});

test('the list says how far the drains of its nodes are, and that other Pods lower the capacity', () => {
  const conditions = [{ type: 'Ready', status: 'False', reason: 'TasksStay', message: 'why' }];
  const drain = (agent: string, phase: string) =>
    window({ agents: [agent] }, { phase, conditions });
  const windows = [drain('node-1', 'Active'), drain('node-1', 'Done'), drain('node-2', 'Active')];
  const agent = { kind: 'Agent', metadata: { name: 'node-1' } };
  expect(notesOf([agent], windows)).toEqual(['rack-7: why']);
  expect(notesOf([{ ...agent, status: { foreign: { cpus: '1' } } }], [])).toEqual([
    expect.stringContaining('Pods outside every role'),
  ]);
});
