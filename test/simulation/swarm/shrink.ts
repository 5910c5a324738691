import type { Action, Story } from './story.ts';

/** The fields without which a job or node is not described. */
const REQUIRED = new Set(['kind', 'name', 'role', 'instances', 'cpus']);

const without = <T extends object>(object: T, key: string): T =>
  Object.fromEntries(Object.entries(object).filter(([other]) => other !== key)) as T;

/** Returns the simpler forms of an action. */
function simpler(action: Action): readonly Action[] {
  if (action.kind !== 'job' && action.kind !== 'node') return [];
  const optional = Object.keys(action).filter((key) => !REQUIRED.has(key));
  return optional.map((key) => without(action, key));
}

/** Work without its Role waits for another cause, so a Role goes only once nothing names it. */
function lacksRole({ actions }: Story, removed: Action | undefined): boolean {
  if (removed?.kind !== 'create' || removed.of !== 'role') return false;
  const { path } = removed.spec as { path: string };
  return new RegExp(`"(role|path)":"${path}["/]`).test(JSON.stringify(actions));
}

/**
 * Removes settings, actions and optional fields for as long as the story still fails.
 * Guarantees: the result fails, and does not fail without any one more of them.
 */
export async function shrink(
  whole: Story,
  fails: (story: Story) => Promise<boolean>,
): Promise<Story> {
  let story = whole;
  const attempt = async (smaller: Story): Promise<boolean> => {
    if (await fails(smaller)) story = smaller;
    return story === smaller;
  };
  const simplify = async (at: number): Promise<void> => {
    for (const action of simpler(story.actions[at] as Action))
      if (await attempt({ ...story, actions: story.actions.with(at, action) })) return simplify(at);
  };
  for (let before: Story | undefined; before !== story; ) {
    before = story;
    for (const key of Object.keys(without(story, 'actions'))) await attempt(without(story, key));
    for (let at = story.actions.length - 1; at >= 0; at -= 1) {
      const smaller = { ...story, actions: story.actions.toSpliced(at, 1) };
      if (!lacksRole(smaller, story.actions[at])) await attempt(smaller);
    }
    for (const at of story.actions.keys()) await simplify(at);
  }
  return story;
}
