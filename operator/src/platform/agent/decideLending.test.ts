import { expect, test } from '@jest/globals';
import { AGENTS, type AgentObject } from '../../../../common/schema/mezzoKinds.ts';
import { nodeOf } from '../../../../test/support/operatorWorld.ts';
import { decideLending } from './decideLending.ts';

const NOW_MS = Date.UTC(2026, 0, 5);
const MINUTE_MS = 60_000;
const GIB = 2 ** 30;

type Estimate = NonNullable<NonNullable<AgentObject['status']>['revocable']>;
type Overcommit = NonNullable<NonNullable<AgentObject['spec']>['overcommit']>;

interface Situation {
  readonly estimate?: Partial<Estimate>;
  readonly agoMs?: number;
  readonly overcommit?: Overcommit;
  readonly borrowedMillis?: number;
}

function conditionIn({ estimate, agoMs = 0, overcommit, borrowedMillis = 0 }: Situation) {
  const observedAt = new Date(NOW_MS - agoMs).toISOString();
  const revocable = { cpuMillis: 0, memoryBytes: 0, observedAt, ...estimate };
  return decideLending({
    node: nodeOf('node-1', { cpu: '4', memory: '8Gi', pods: '20' }),
    agent: {
      apiVersion: `${AGENTS.group}/${AGENTS.version}`,
      kind: AGENTS.kind,
      metadata: { name: 'node-1' },
      spec: overcommit === undefined ? {} : { overcommit },
      status: estimate === undefined ? {} : { revocable },
    },
    borrowed: { cpus: borrowedMillis },
    nowMs: NOW_MS,
  }).condition;
}

test.each<[string, Situation, string, string]>([
  ['CPU is idle', { estimate: { cpuMillis: 900 } }, 'IdleCpu', '900m of idle CPU may be offered'],
  [
    'the Agent allows lending 55 % of the CPU, and memory',
    {
      estimate: { cpuMillis: 3000, memoryBytes: GIB },
      overcommit: { revocableMemory: true },
      borrowedMillis: 500,
    },
    'IdleCpu',
    '2200m of idle CPU and 1024 MiB of memory may be offered; revocable Pods have requested 500m',
  ],
  [
    'owners reclaim their CPU',
    { estimate: { limitedBy: 'ownersNeedCpu' }, borrowedMillis: 500 },
    'OwnersNeedCpu',
    'owners need their CPU, so the revocable Pods are limited; revocable Pods have requested 500m',
  ],
  [
    'the Agent disables lending',
    { estimate: { cpuMillis: 900 }, overcommit: { enabled: false } },
    'Disabled',
    'oversubscription is disabled by spec.overcommit',
  ],
  [
    'the node agent has stopped reporting',
    { estimate: { cpuMillis: 900 }, agoMs: 3 * MINUTE_MS },
    'NoRecentReport',
    'the node agent has not reported for 2 minutes; see the log of its Pod',
  ],
  [
    'the clock of the node is far ahead',
    { estimate: { cpuMillis: 900 }, agoMs: -60 * MINUTE_MS },
    'ClockAhead',
    'the clock of the node is more than 2 minutes ahead; synchronize it',
  ],
  [
    'a stored Agent has a reason that is no longer reported',
    { estimate: { limitedBy: 'slack' } },
    'NothingIdle',
    'the node agent reports no idle CPU to offer; see its log',
  ],
  [
    'a newer node agent reports an unknown reason',
    { estimate: { limitedBy: 'fullMoon' } },
    'NothingIdle',
    'the node agent reports no idle CPU to offer; see its log',
  ],
])('the Lending condition gives the reason when %s', (_when, situation, reason, message) => {
  const status = reason === 'IdleCpu' ? 'True' : 'False';
  expect(conditionIn(situation)).toEqual({ type: 'Lending', status, reason, message });
});

test('the Lending condition has the reason NoNodeAgent if no node agent has reported', () => {
  expect(conditionIn({})).toMatchObject({ status: 'False', reason: 'NoNodeAgent' });
});
