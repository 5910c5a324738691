import { type Change, cordon, editService, type JobPlan } from '../../model/changes.ts';
import type { Action } from '../story.ts';
import { Author, REST } from './author.ts';

const NODE = 'node-lab';
const [PARENT, OWN_ROLE, SIBLING_ROLE] = ['lab', 'lab/a', 'lab/b'];

/**
 * Draws an ending in which two jobs compete for a new node, or for a limit of their common parent role.
 * The rules that decide between them rarely matter in the rest of a story, where the jobs have
 * different roles and other obstacles.
 */
export function drawDuel(author: Author): readonly Action[] {
  const chance = (probability: number): boolean => author.chance(probability);
  const role = (path: string): Change => ({
    kind: 'create',
    of: 'role',
    name: path.replace('/', '-'),
    spec: { path, preemption: { enabled: !chance(0.25) } },
  });
  const job = (plan: Omit<JobPlan, 'cpus'>): Change => ({
    kind: 'job',
    cpus: 1,
    tolerates: ['lab'],
    ...plan,
  });
  const first: Change[] = [
    { kind: 'node', name: NODE, cpus: chance(0.5) ? 2 : 3, zone: 'lab', taint: 'lab' },
    ...[PARENT, OWN_ROLE, SIBLING_ROLE].map(role),
    job({
      name: 'holder',
      role: OWN_ROLE,
      instances: 2,
      ...(chance(0.25) && { avoids: { app: 'challenger', per: 'host' } }),
    }),
  ];
  const limit = { role: PARENT, limits: { cpus: chance(0.6) ? 2 : 1 }, force: chance(0.3) };
  const reservation = { role: SIBLING_ROLE, agent: NODE, resources: { cpus: 1 } };
  const restriction: Change & { readonly of: string } = chance(0.7)
    ? { kind: 'create', of: 'quota', name: PARENT, spec: limit }
    : { kind: 'create', of: 'reservation', name: PARENT, spec: reservation };
  // The challenger may have a node of its own, so that only the limit is in its way.
  const ownNode: Change[] = chance(0.3)
    ? [{ kind: 'node', name: 'node-own', cpus: 1, zone: 'lab', taint: 'own' }]
    : [];
  const challenger = job({
    ...(ownNode.length > 0 && { tolerates: ['own'] }),
    name: 'challenger',
    role: chance(0.5) ? OWN_ROLE : SIBLING_ROLE,
    instances: 1,
    tier: chance(0.6) ? 'production' : 'preemptible',
  });
  const withdrawal: Action = {
    kind: 'when',
    moment: 'a victim is evicted',
    event: editService('challenger', { instances: 0 }),
  };
  return [
    first,
    [restriction, ...ownNode],
    [...(chance(0.3) ? [withdrawal] : []), challenger],
    ...(restriction.of === 'reservation' ? [[cordon(NODE)]] : []),
  ].flatMap((step) => [...step, REST]);
}
