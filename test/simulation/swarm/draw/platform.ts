import { type Change, type NodePlan, TOPOLOGY } from '../../model/changes.ts';
import { DEFAULT_POLICY, type Policy } from '../../model/observed/scene.ts';
import { objectName } from '../../storyAuthor.ts';
import { RACK } from '../../training/story/gangPlan.ts';
import { Author } from './author.ts';

// Draws what the platform team creates: nodes, Pools, Roles, Quotas and Reservations.

export const MODEL = 'example.com/model';
/** The kinds of node. Most work wants the first. */
export const MODELS = ['p', 'q', 'r'] as const;
export const TAINT = 'dedicated';
export const LONG_RUN_SECONDS = 30;
const FALLBACK_SECONDS = 4;
/** No task waits longer for the fallback times of its pools and for the short delays of a policy. */
export const MAX_WAIT_SECONDS = (MODELS.length + 1) * FALLBACK_SECONDS;

export function drawNode(author: Author, units: number = author.pick([2, 2, 3, 4, 4])): Change[] {
  const { nodes } = author;
  const model = nodes.length < (author.has('moves') ? 2 : 1) ? 'p' : author.pick(['q', ...MODELS]);
  const node: NodePlan = {
    name: `node-${nodes.length + 1}`,
    cpus: units,
    zone: author.pick(['a', 'b']),
    labels: { [MODEL]: model, [RACK]: author.pick(['r1', 'r1', 'r2']) },
    ...(author.has('gpus', model === 'p' ? 1 : 0.7) && { gpus: units }),
    ...(author.has('taints', 0.35) && { taint: TAINT }),
  };
  nodes.push(node);
  return [{ kind: 'node', ...node }];
}

export function drawPolicy(author: Author): Policy {
  if (author.has('defaultDelays')) return { ...DEFAULT_POLICY, reclaim: 'FairShare' };
  const isOff = author.chance(author.has('gathering') ? 0.7 : 0.1);
  const reclaim = isOff
    ? 'Never'
    : author.pick(['Guarantee', 'FairShare', 'FairShare', 'FairShare']);
  return {
    reclaim: author.has('wideWork', 0.7) ? 'FairShare' : reclaim,
    afterSeconds: author.pick([2, 2, 3]),
    minRunSeconds: author.has('oldTasks') ? LONG_RUN_SECONDS : author.pick([0, 0, 6, 10]),
  };
}

export function drawRole(author: Author, kind: 'create' | 'edit', path: string): Change {
  const isParent = author.roles.some((role) => role.startsWith(`${path}/`));
  const spec = {
    path,
    weight: author.pick([1, 1, 1, 2, 3]),
    ...(isParent && author.has('reclaim', 0.9) && { sharing: drawPolicy(author) }),
    ...(author.has('rolesWithoutPreemption', 0.3) && { preemption: { enabled: false } }),
  };
  return { kind, of: 'role', name: objectName(path), spec };
}

/** Creates a Pool, or deletes it. `model` has `byLabel`, and `zone` overlaps with all others. */
export function togglePool(author: Author, name: string): Change {
  if (author.pools.delete(name)) return { kind: 'delete', of: 'pool', name };
  author.pools.add(name);
  const selector = name === 'zone' ? { [TOPOLOGY.zone]: 'a' } : { [MODEL]: name };
  const spec = {
    ...(name === 'model' ? { byLabel: MODEL } : { selector }),
    ...(author.chance(0.75) && { order: author.pick([-1, 1, 2]) }),
    ...(author.chance(0.35) && { fallbackSeconds: FALLBACK_SECONDS }),
  };
  return { kind: 'create', of: 'pool', name, spec };
}

export function drawPools(author: Author): Change[] {
  if (!author.has('pools')) return [];
  const names = author.pick<readonly string[]>([
    ['model'],
    ['model', 'q'],
    ['p'],
    ['p', 'q'],
    ['q', 'r'],
    MODELS,
  ]);
  return names.map((name) => togglePool(author, name));
}

/** Returns the pool of the first model, and perhaps another one before or after it. */
export function somePools(author: Author): readonly string[] {
  const others = (model: string) => (author.pools.has('model') ? `model/${model}` : 'default');
  const models = ['p', author.pick(author.nodes).labels?.[MODEL] ?? 'p'];
  const names = models.map((model) => (author.pools.has(model) ? model : others(model)));
  return [...new Set(author.pick([names, names.toReversed()]))];
}

/** Creates the role's Quota, or replaces its amounts. */
export function quotaOf(author: Author, role: string, amounts: object): Change[] {
  const target = { of: 'quota', name: objectName(role) } as const;
  const spec = { role, ...amounts, ...(author.has('forcedQuotas', 0.75) && { force: true }) };
  const none = { guarantees: null, limits: null, tierLimits: null, pools: null };
  if (author.limited.has(role)) return [{ kind: 'edit', ...target, spec: { ...none, ...spec } }];
  author.limited.add(role);
  author.undo.push({ kind: 'delete', ...target });
  return [{ kind: 'create', ...target, spec }];
}

function drawAmounts(author: Author, max: number): object {
  const low = 1 + author.rng.int(max);
  const isGuaranteed = author.has('guarantees', author.has('limits') ? 0.7 : 1);
  return {
    ...(isGuaranteed && { guarantees: { [author.unit]: low } }),
    ...(author.has('limits', isGuaranteed ? 0.5 : 1) && {
      limits: { [author.unit]: !isGuaranteed && author.chance(0.15) ? 0 : low + author.rng.int(3) },
    }),
  };
}

export function drawQuota(author: Author, role = author.pick(author.roles)): Change[] {
  const tier = author.pick([
    'production',
    'preemptible',
    ...(author.has('revocable') ? ['revocable'] : []),
  ]);
  const isForPools = author.has('pools', 0.8) && (author.has('limits') || author.has('guarantees'));
  const amounts = {
    ...((!isForPools || author.chance(0.15)) &&
      drawAmounts(author, Math.ceil(author.capacity / 2))),
    ...(isForPools && {
      pools: somePools(author).map((name) => ({ name, ...drawAmounts(author, 2) })),
    }),
    ...(author.has('tierLimits', 0.8) && {
      tierLimits: [{ tier, limits: { cpus: author.pick([0, 1, 1, 2, 2, 3]) } }],
    }),
  };
  return Object.keys(amounts).length === 0 ? [] : quotaOf(author, role, amounts);
}

export function drawReservation(author: Author): Change[] {
  if (!author.has('reservations')) return [];
  const [name, role] = [author.name('kept'), author.pick(author.roles)];
  const { name: agent, zone, gpus } = author.pick(author.nodes);
  const where = author.chance(0.8)
    ? { agent }
    : { selector: { [TOPOLOGY.zone]: zone }, count: author.pick([1, 2]) };
  const resources = {
    cpus: author.pick([1, 2, 2]),
    ...(gpus && author.chance(0.5) && { gpus: author.pick([1, 2]) }),
    ...(author.chance(0.4) && { mem: '1Gi' }),
  };
  const parent = author.create('reservation', name, { role, resources, ...where });
  const child = author.tree.find((other) => other.startsWith(`${role}/`));
  if (child === undefined || author.chance(0.7)) return [parent];
  const refined = { role: child, parent: name, resources: { cpus: 1 }, ...where };
  return [parent, author.create('reservation', author.name('kept'), refined)];
}
