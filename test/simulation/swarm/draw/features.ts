import type { Story } from '../story.ts';

/** These are drawn last and with their own random numbers, so the rest of a story stays. */
// biome-ignore format: one row per subject
export const LATE_FEATURES = {
  // A standoff replaces the whole story
  standoff: 0.07,
  // Additions. Only a small story gets its long wait, and only one with borrowers its shortage.
  defaultRole: 0.12, perAgent: 0.12, crowd: 0.06, brokenRollouts: 0.12, longWait: 0.12,
  questions: 0.2, shortages: 0.6, placeholders: 0.1, deadlines: 0.25, stuckGang: 0.2,
};

/** Each of these additions has random numbers of its own, so a new one changes only the stories that get it. */
export const SEPARATE_FEATURES = { runLimits: 0.08, ownPods: 0.1, actuators: 0.6 };

/** The chance with which each feature is on in a story of the scenario `swarm`. */
// biome-ignore format: one row per subject
const SWARM = {
  // Nodes
  pools: 0.4, gpus: 0.25, taints: 0.1, foreignPods: 0.1, manyNodes: 0.05,
  // Sharing. Without `defaultDelays`, reclaim waits only for seconds. `oldTasks` have had a long minimum run time.
  reclaim: 0.8, defaultDelays: 0.2, oldTasks: 0.05, moves: 0.4, reservations: 0.35, budgets: 0.35,
  limits: 0.45, guarantees: 0.35, tierLimits: 0.15, forcedQuotas: 0.4, rolesWithoutPreemption: 0.02,
  halfLives: 0.15,
  // Work. `surges` gives updates an extra Pod, as the default strategy of a Deployment does.
  guests: 0.5, batch: 0.4, gangs: 0.3, parts: 0.3, framework: 0.3, revocable: 0.3, cron: 0.2,
  dependencies: 0.15, memory: 0.1, unequalSizes: 0.4, podRules: 0.1, slas: 0.5, surges: 0.75,
  slowStops: 0.4, stuckPods: 0.03, stuckMembers: 0.6, strays: 0.1, receivers: 0, throughFrameworks: 0.35,
  // Guests: of unknown controllers, with `do-not-disrupt`, and with the tier `preemptible` by name
  otherOwners: 0.5, undisruptable: 0.3, namedTiers: 0.4,
  // Changes. With `haste`, an event does not wait until the cluster has dealt with the last one.
  haste: 0.9, restarts: 0.5, resizes: 0.45, cordons: 0.3, drains: 0.25, maintenance: 0.35, evictions: 0.4,
  // Faults
  nodeFailure: 0.35, nodeChurn: 0.2, crashes: 0.2, leaderChange: 0.35, apiFaults: 0.3, lag: 0.3,
  outages: 0.08, standby: 0.05, roughNetwork: 0.05, lateStatuses: 0.04, brokenNodes: 0.15,
  // Small work beside the contest: careless users, guests by namespace, and a protected database
  chores: 0.08, tenants: 0.06, databases: 0.05,
  // Openings and endings
  gathering: 0.05, splitGuarantee: 0.02, secondDay: 0.2, wideWork: 0.06,
  duel: 0, night: 0, pipeline: 0, freshLeader: 0.1, plenty: 0.3,
  ...LATE_FEATURES, ...SEPARATE_FEATURES,
};

export type Feature = keyof typeof SWARM;
export type Preset = { readonly [Name in Feature]?: number };

// biome-ignore format: a table
const UNTIDY: Preset = {
  limits: 0.4, guarantees: 0.4, tierLimits: 0.15, forcedQuotas: 0.9, rolesWithoutPreemption: 0.1,
  reservations: 0.4, taints: 0.4, gpus: 0.3, budgets: 0.4, podRules: 0.4, foreignPods: 0.4,
  stuckPods: 0.4, memory: 0.3, slas: 0.5, restarts: 0.7, cordons: 0.5, nodeFailure: 0.25,
  leaderChange: 0.25, receivers: 1, duel: 0.5, night: 0.2,
};

// biome-ignore format: a table
const SHARING: Preset = {
  reclaim: 1, haste: 1, limits: 0.4, guarantees: 0.6, batch: 0.8, gangs: 0.35, memory: 0.15,
  budgets: 0.15, cordons: 0.5, leaderChange: 0.4, gathering: 0.12, splitGuarantee: 0.06, oldTasks: 0.15,
  wideWork: 0.04,
};

// biome-ignore format: a table
const POOLS: Preset = {
  pools: 1, reclaim: 1, haste: 1, gpus: 0.5, taints: 0.25, limits: 0.55, guarantees: 0.55, batch: 0.3,
  gangs: 0.3, guests: 0.35, strays: 1, restarts: 0.4, resizes: 0.25, leaderChange: 0.15, namedTiers: 0.5,
  wideWork: 0.04,
};

// biome-ignore format: a table
const FAULTS: Preset = {
  outages: 1, standby: 1, roughNetwork: 0.8, lateStatuses: 0.08, chores: 1, tenants: 0.5, haste: 1,
  guests: 0.4, gangs: 0.2, batch: 0.7, cron: 0.3, limits: 0.5, foreignPods: 0.5, restarts: 0.5,
  surges: 0.5, crashes: 0.5, nodeChurn: 0.15, plenty: 0.5,
};

/** Each scenario of the generator is a table of chances. A feature that it does not list is off. */
// biome-ignore format: a table
export const PRESETS = {
  swarm: SWARM,
  faults: FAULTS,
  databases: { ...FAULTS, databases: 1, chores: 0.2, cron: 0 },
  everything: {
    reclaim: 1, haste: 1, resizes: 1, framework: 0.8, slowStops: 1, limits: 0.75, guarantees: 0.75,
    forcedQuotas: 0.3, reservations: 0.35, budgets: 0.6, gangs: 0.75, guests: 0.65, batch: 0.3,
    dependencies: 0.5, restarts: 0.3, surges: 0.25, cordons: 0.3, manyNodes: 0.2, leaderChange: 0.8,
    apiFaults: 0.75, pipeline: 0.25,
  },
  untidy: UNTIDY,
  'untidy-guests': { ...UNTIDY, guests: 1, duel: 0, night: 0 },
  sharing: { ...SHARING, throughFrameworks: 0.3 },
  'sharing-guests': { ...SHARING, guests: 1, undisruptable: 0.3, namedTiers: 0.6, secondDay: 0.2 },
  pools: { ...POOLS, throughFrameworks: 0.3 },
  training: {
    moves: 1, gpus: 1, parts: 0.85, gangs: 0.4, guests: 0.9, slas: 1, budgets: 0.6, surges: 1, haste: 1,
    reclaim: 0.5, pools: 0.25, limits: 0.15, guarantees: 0.15, restarts: 0.5, crashes: 0.6,
    leaderChange: 0.15, stuckMembers: 0.4, brokenNodes: 0.15,
  },
} satisfies Record<string, Preset>;

/** Wide work needs fair shares and a small cluster. Most quotas would leave it no room. */
export const WITH_WIDE_WORK: Preset = {
  wideWork: 1,
  reclaim: 1,
  manyNodes: 0,
  gathering: 0,
  limits: 0.2,
  guarantees: 0.2,
};

/** An exact reference runs if the feature that it is about is on, and it knows all others that are. */
const REFERENCES = [
  { name: 'pools', about: ['pools', 'reclaim'], knows: POOLS },
  { name: 'sharing', about: ['reclaim'], knows: PRESETS['sharing-guests'] },
  { name: 'untidy', about: [], knows: PRESETS['untidy-guests'] },
] as const;

export const referenceFor = (on: ReadonlySet<Feature>): Story['reference'] =>
  REFERENCES.find(
    ({ about, knows }) =>
      about.every((name) => on.has(name)) && [...on].every((name) => name in knows),
  )?.name;
