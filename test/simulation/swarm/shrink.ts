import type { Action, Story } from './story.ts';

/** The fields without which a job or node is not described. */
const REQUIRED = new Set(['kind', 'name', 'role', 'instances', 'cpus']);

const without = <T extends object>(object: T, key: string): T =>
  Object.fromEntries(Object.entries(object).filter(([other]) => other !== key)) as T;

/** Returns an action without all its optional fields, and without each one. */
function simpler(action: Action | undefined): readonly Action[] {
  if (action?.kind !== 'job' && action?.kind !== 'node') return [];
  const optional = Object.keys(action).filter((key) => !REQUIRED.has(key));
  // A service that exits would never come to rest.
  const single = optional.filter((key) => key !== 'isAdhoc' || !('runSeconds' in action));
  return [optional.reduce(without, action), ...single.map((key) => without(action, key))];
}

/** Removes a range of actions. Work without its Role waits for another cause, so a named Role stays. */
function cut(story: Story, from: number, to: number): Story {
  const isOutside = (_: Action, at: number): boolean => at < from || at >= to;
  const rest = JSON.stringify(story.actions.filter(isOutside));
  const isNamedRole = (action: Action): boolean =>
    action.kind === 'create' &&
    action.of === 'role' &&
    new RegExp(`"(role|path)":"${(action.spec as { path: string }).path}["/]`).test(rest);
  const actions = story.actions.filter(
    (action, at) => isOutside(action, at) || isNamedRole(action),
  );
  return { ...story, actions };
}

/**
 * Removes the tail, settings, runs of actions, single actions and optional fields, for as long as
 * the story still fails.
 * Guarantees: the result fails. Unless the attempts run out, it does not without any one more of them.
 */
export async function shrink(
  whole: Story,
  fails: (story: Story) => Promise<boolean>,
  maxAttempts = Infinity,
): Promise<Story> {
  let story = whole;
  const tried = new Set([JSON.stringify(whole)]);
  const attempt = async (smaller: Story): Promise<boolean> => {
    const key = JSON.stringify(smaller);
    if (tried.has(key) || tried.size > maxAttempts) return false;
    tried.add(key);
    if (await fails(smaller)) story = smaller;
    return story === smaller;
  };
  const simplify = async (at: number): Promise<void> => {
    for (const action of simpler(story.actions[at]))
      if (await attempt({ ...story, actions: story.actions.with(at, action) })) return simplify(at);
  };
  const cutEach = async (size: number): Promise<void> => {
    for (let to = story.actions.length; to > 0; to -= size)
      await attempt(cut(story, to - size, to));
  };
  for (let size = whole.actions.length >> 1; size > 1; size >>= 1)
    await attempt(cut(story, story.actions.length - size, Infinity));
  for (let before: Story | undefined; before !== story; ) {
    before = story;
    for (const key of Object.keys(without(story, 'actions'))) await attempt(without(story, key));
    for (let size = story.actions.length >> 2; size > 2; size >>= 1) await cutEach(size);
    await cutEach(1);
    for (const at of story.actions.keys()) await simplify(at);
  }
  return story;
}
