import { readFileSync } from 'node:fs';
import { type Change, KINDS } from '../model/changes.ts';
import { EVENTS } from './events.ts';
import { MOMENTS } from './moments.ts';
import { PERIODS } from './play.ts';
import { type Action, parseStory, type StoredStory } from './story.ts';

// biome-ignore format: a list
const CHANGES: Record<Change['kind'], 0> = {
  node: 0, job: 0, foreignPod: 0, create: 0, edit: 0, delete: 0, label: 0, resize: 0, restart: 0,
  nodeDies: 0, nodeLeaves: 0, nodeReturns: 0, nodeBreaks: 0, nodeIsRepaired: 0,
};
const ACTIONS = { ...CHANGES, ...EVENTS, ...PERIODS };
const CHOICES = { kind: ACTIONS, of: KINDS, moment: MOMENTS, until: MOMENTS };

type FieldOf<Union> = Union extends unknown ? keyof Union : never;
// biome-ignore format: a list
const SETTINGS: Record<keyof StoredStory, 0> = {
  name: 0, seed: 0, policy: 0, moves: 0, hasLevels: 0, hasReceivers: 0, hasPlaceholders: 0, lagMs: 0, failureRate: 0,
  roughness: 0, hasStandby: 0, hasSkew: 0, delaysStatuses: 0, keepsNominations: 0, strays: 0, namesTier: 0, reference: 0, actions: 0,
};
// biome-ignore format: a list
const FIELDS: Record<FieldOf<Action>, 0> = {
  kind: 0, name: 0, of: 0, spec: 0, labels: 0, annotations: 0, cpus: 0, memGi: 0, gpus: 0, zone: 0, taint: 0, node: 0,
  team: 0, tolerates: 0, nodeSelector: 0, pools: 0, hostPort: 0, near: 0, avoids: 0, spreads: 0, neverStops: 0,
  runSeconds: 0, stopSeconds: 0, role: 0, instances: 0, tier: 0, priority: 0, isAdhoc: 0, isGuest: 0, surges: 0,
  minAvailable: 0, onePer: 0, defect: 0, awaySeconds: 0, how: 0, hits: 0, seconds: 0, quietSeconds: 0, reboots: 0, image: 0, controller: 0,
  namespace: 0, replicas: 0, podSpec: 0, what: 0, plan: 0, tasks: 0, framework: 0, app: 0, millis: 0, actuators: 0, mode: 0, nodes: 0,
  deadlineSeconds: 0, closes: 0, moment: 0, afterMs: 0, event: 0, until: 0, jobs: 0, refusals: 0, killAfterMs: 0,
  staysWhole: 0, owner: 0, resource: 0,
};

function checkFields(object: object, known: object, place: string): void {
  const field = Object.keys(object).find((key) => !Object.hasOwn(known, key));
  if (field) throw new Error(`${place} has the unknown field "${field}": see swarm/story.ts`);
}

function check(action: Action, place: string): void {
  const fields = new Map([['kind', 'none'], ...Object.entries(action ?? {})]);
  for (const [field, table] of Object.entries(CHOICES)) {
    const [value, names] = [String(fields.get(field)), Object.keys(table).toSorted()];
    if (fields.has(field) && !names.includes(value))
      throw new Error(`${place} has "${field}: ${value}": choose one of ${names.join(', ')}`);
  }
  checkFields(action, FIELDS, place);
  if (action.kind === 'when') check(action.event, place);
}

/** Reads a stored story. Refuses an unknown field, kind, target or moment, which would do nothing. */
export function readStory(file: string | URL): StoredStory {
  const [story, path] = [parseStory(readFileSync(file, 'utf8')), String(file)];
  if (!story?.actions?.entries) throw new Error(`${path} is no story: it needs a list "actions"`);
  checkFields(story, SETTINGS, path);
  for (const [at, action] of story.actions.entries()) check(action, `${path}: action ${at + 1}`);
  return story;
}
