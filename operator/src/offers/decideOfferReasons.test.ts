import { expect, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import type { HeldBack, HoldBackCheck } from '../allocator/types.ts';
import { decideOfferReasons, type OfferReasonsInput } from './decideOfferReasons.ts';

const F = frameworkId('f');
const WEB = rolePath('web');
const BATCH = rolePath('batch');

const reasons = (facts: Partial<OfferReasonsInput>) =>
  decideOfferReasons({
    framework: F,
    roles: [WEB],
    closed: [],
    heldBack: [],
    offers: [],
    backOffMs: 41_200,
    filterMs: (role) => (role === WEB ? 5 * 60_000 : 3 * 3_600_000),
    ...facts,
  });

const held = (check: HoldBackCheck, agents: number, role = WEB): HeldBack => ({
  framework: F,
  role,
  check,
  agents,
});

const offer = (framework: string, agent: string) => ({
  framework: frameworkId(framework),
  role: WEB,
  agent: agentId(agent),
});

test.each<[string, Partial<OfferReasonsInput>, string]>([
  [
    'is at the limit of a pool',
    { heldBack: [{ ...held('LimitReached', 2), pool: 'h100' }] },
    'in pool h100, the role or an ancestor role is at its limit',
  ],
  ['suppressed its role', { heldBack: [held('RoleSuppressed', 3)] }, 'it suppressed the role'],
  [
    'is excluded for several reasons, most frequent reason first',
    { heldBack: [held('NothingFree', 1), held('LimitReached', 40)] },
    'at its limit, which prevents offers from 40 nodes; nothing is free on 1 node',
  ],
  [
    'comes after others by fair share',
    {
      heldBack: [held('NothingFree', 3)],
      offers: [offer('g', 'node-1'), offer('g', 'node-1'), offer('h', 'node-2')],
    },
    'nothing is free on 3 nodes; other frameworks come first by fair share and hold offers for 2 nodes',
  ],
  [
    'has offers already',
    { heldBack: [held('NothingFree', 1)], offers: [offer('f', 'node-1')] },
    'it has not answered 1 offer; nothing is free on 1 node',
  ],
  [
    'let offers expire',
    { heldBack: [held('FrameworkInactive', 3)] },
    'it gets no offers for another 42 s',
  ],
  [
    'declined all free resources',
    { heldBack: [held('RefusedByFilter', 3)] },
    'free resources on 3 nodes: its last filter expires in 5 min,',
  ],
  [
    'declined with a long filter',
    { roles: [BATCH], heldBack: [held('RefusedByFilter', 3, BATCH)] },
    'expires in 3 h,',
  ],
  ['may not use the role', { closed: [WEB], heldBack: [held('NothingFree', 1)] }, 'is not open to'],
  ['has a cluster without nodes', {}, 'they come as soon as there is a node'],
])('explains the lack of offers for a framework that %s', (_what, facts, said) => {
  expect(reasons(facts)).toMatchObject([{ why: expect.stringContaining(said) }]);
});

test('reports the reasons separately for each role', () => {
  const heldBack = [held('RoleSuppressed', 2), held('RefusedByFilter', 2, BATCH)];
  expect(reasons({ roles: [BATCH, WEB], heldBack })).toMatchObject([
    { role: 'batch', offers: 0, heldBack: [{ check: 'RefusedByFilter', agents: 2 }] },
    { role: 'web', offers: 0, heldBack: [{ check: 'RoleSuppressed', agents: 2 }] },
  ]);
});
