import type { Policy } from '../../model/observed/scene.ts';
import type { Action, Story } from '../story.ts';
import { type Author, wait } from './author.ts';

const SHORTEST_SECONDS = 60;

/** Gives half-lives to levels of a story, or replaces it by one about a heavy user. */
export function drawHalfLives(author: Author, story: Story): Story {
  if (story.reference !== undefined || !author.has('halfLives')) return story;
  if (story.policy === undefined) return heavyUser(author);
  const hasFreshLeader = story.actions.some(({ kind }) => kind === 'freshLeader');
  const halfLifeSeconds = hasFreshLeader
    ? SHORTEST_SECONDS
    : author.pick([SHORTEST_SECONDS, SHORTEST_SECONDS, 600]);
  const lastRest = story.actions.findLastIndex(({ kind }) => kind === 'rest');
  // A new leader is judged only once the factors have stopped changing.
  const quietSeconds = SHORTEST_SECONDS * (hasFreshLeader ? 11 : 3);
  const actions = story.actions.map((action, at): Action => {
    if (at === lastRest && halfLifeSeconds === SHORTEST_SECONDS)
      return { kind: 'rest', quietSeconds };
    if (action.kind !== 'create' || action.of !== 'role') return action;
    const { sharing } = action.spec as { readonly sharing?: Policy };
    return sharing && author.chance(0.7)
      ? { ...action, spec: { ...action.spec, sharing: { ...sharing, halfLifeSeconds } } }
      : action;
  });
  return {
    ...story,
    policy: { ...story.policy, ...(author.chance(0.8) && { halfLifeSeconds }) },
    actions,
  };
}

/** One role has everything for four half-lives. Then others come, and reclaim must come to rest. */
function heavyUser(author: Author): Story {
  const policy: Policy = {
    reclaim: 'FairShare',
    afterSeconds: 3,
    minRunSeconds: 0,
    halfLifeSeconds: 120,
  };
  const [cpus, isNested] = [author.pick([8, 9, 11]), author.chance(0.4)];
  const others = author.pick([['b'], ['b', 'c']]);
  const pathOf = (name: string): string => (isNested ? `org/${name}` : name);
  const create = (of: 'role' | 'quota', name: string, spec: object): Action => ({
    kind: 'create',
    of,
    name,
    spec,
  });
  const backlog = (name: string): Action => ({
    kind: 'job',
    name,
    role: pathOf(name),
    instances: cpus,
    cpus: 1,
    isGuest: author.chance(0.4),
  });
  const maybe = (...actions: Action[]): Action[] => (author.chance(0.3) ? actions : []);
  return {
    ...(!isNested && { policy }),
    namesTier: true,
    actions: [
      { kind: 'node', name: 'node-1', cpus },
      ...(isNested ? [create('role', 'org', { path: 'org', sharing: policy })] : []),
      ...['a', ...others].map((name) =>
        create('role', name, { path: pathOf(name), weight: author.pick([1, 1, 1, 2]) }),
      ),
      ...maybe(create('quota', 'a', { role: pathOf('a'), guarantees: { cpus: '3' } })),
      ...maybe(create('quota', 'b', { role: pathOf('b'), limits: { cpus: '5' } })),
      wait(2),
      backlog('a'),
      wait(480),
      ...maybe({ kind: 'killOperator' }, wait(15)),
      ...others.map(backlog),
      wait(20),
      { kind: 'pastUse' },
      { kind: 'rest', quietSeconds: 480 },
    ],
  };
}
