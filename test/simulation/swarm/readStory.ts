import { readFileSync } from 'node:fs';
import { type Change, KINDS } from '../untidy/changes.ts';
import { EVENTS } from './events.ts';
import { MOMENTS } from './moments.ts';
import { PERIODS } from './play.ts';
import { type Action, parseStory, type StoredStory } from './story.ts';

// biome-ignore format: a list
const CHANGES: Record<Change['kind'], 0> = {
  node: 0, job: 0, foreignPod: 0, create: 0, edit: 0, delete: 0, label: 0, resize: 0, restart: 0,
  nodeDies: 0, nodeLeaves: 0, nodeReturns: 0,
};
const ACTIONS = { ...CHANGES, ...EVENTS, ...PERIODS };
const CHOICES = { kind: ACTIONS, of: KINDS, moment: MOMENTS, until: MOMENTS };

function check(action: Action, place: string): void {
  const fields = new Map([['kind', 'none'], ...Object.entries(action ?? {})]);
  for (const [field, table] of Object.entries(CHOICES)) {
    const [value, names] = [String(fields.get(field)), Object.keys(table).toSorted()];
    if (fields.has(field) && !names.includes(value))
      throw new Error(`${place} has "${field}: ${value}": choose one of ${names.join(', ')}`);
  }
  if (action.kind === 'when') check(action.event, place);
}

/** Reads a stored story. Refuses an unknown kind, target or moment, which would do nothing. */
export function readStory(file: string | URL): StoredStory {
  const [story, path] = [parseStory(readFileSync(file, 'utf8')), String(file)];
  if (!story?.actions?.entries) throw new Error(`${path} is no story: it needs a list "actions"`);
  for (const [at, action] of story.actions.entries()) check(action, `${path}: action ${at + 1}`);
  return story;
}
