import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** What a reference page of fields shows first, and what it sets apart. */
export interface Outline {
  /** For a kind that Mezzo creates: how to read it. Other pages have a manifest in `examples/`. */
  readonly reading?: { readonly note: string; readonly commands: string };
  readonly usual: readonly string[];
  /** Status fields that Mezzo keeps for itself. */
  readonly bookkeeping?: readonly string[];
}

const under = (parent: string, names: string): string[] =>
  names.split(' ').map((name) => `${parent}.${name}`);

/** The outline of each page, by its file name without `.md`. */
export const OUTLINES: { readonly [page: string]: Outline } = {
  role: { usual: under('spec', 'path weight namespaces tiers sharing.reclaim') },
  quota: { usual: under('spec', 'role guarantees limits') },
  reservation: { usual: under('spec', 'role resources agent selector count ttlSeconds') },
  servicejob: {
    usual: [
      ...under('spec', 'role instances tier priority template podTemplate constraints'),
      ...under('spec', 'discovery.enabled update.batchSize sla.minAvailable'),
    ],
    bookkeeping: [
      ...under('status', 'seen config restedAt notices'),
      ...under('status.update', 'targetHash previousHash backTo noSurgeFor pulse pulsedAt'),
      ...under('status.update', 'replaced behind numbers retrying unproven earlierTasksUntil'),
      ...under('status.update', 'acceptedAgents supersededAt'),
    ],
  },
  cronjob: {
    usual: under('spec', 'schedule timeZone jobTemplate.spec collisionPolicy suspend onDemand'),
    bookkeeping: [
      ...under('status', 'observedSchedule scheduleSince following lastRun owedRuns'),
      ...under('status', 'madeUpUntil notices'),
    ],
  },
  adhocjob: {
    usual: [
      ...under('spec', 'role instances parallelism tier priority template podTemplate'),
      ...under('spec', 'maxRetries maxRunSeconds ttlSecondsAfterFinished'),
    ],
    bookkeeping: [
      ...under(
        'status',
        'retrying agents.failedBefore settledFailures waitedSeconds waitingSince retry.of handledStop',
      ),
      ...under('status', 'followedBy notices'),
    ],
  },
  framework: {
    reading: {
      note: 'Mezzo creates a Framework when its scheduler subscribes, unless you have [created the Framework yourself](framework-settings.md).',
      commands: 'kubectl get mfw -A\nmezzo framework why spark',
    },
    usual: [
      ...under('spec', 'principal roles tier failoverTimeoutSeconds'),
      ...under('status', 'id connected tasks allocated'),
    ],
    bookkeeping: under('status', 'askedFailoverTimeoutSeconds failedOperations'),
  },
  agent: {
    reading: {
      note: 'Mezzo creates an Agent for each node. You may edit its spec.',
      commands: 'mezzo agent list\nkubectl describe magent node-1',
    },
    usual: [
      ...under('spec', 'freeze attributes mode'),
      ...under('status', 'conditions capacity allocated foreign tasks'),
    ],
    bookkeeping: under('status', 'hardware.hash cpuRises memoryRises'),
  },
  pool: { usual: under('spec', 'selector byLabel order orderByValue fallbackSeconds') },
  maintenancewindow: { usual: under('spec', 'agents selector start durationSeconds mode') },
  podset: {
    reading: {
      note: 'To see why the Pods of a Deployment wait:',
      commands: 'kubectl get mps -n shop\nmezzo job why deployment/web -n shop',
    },
    usual: [...under('spec', 'role tier'), ...under('status', 'pending preempted')],
    bookkeeping: under('status', 'successors notices'),
  },
  stage: { usual: under('spec', 'base owner role expiresAt parameters') },
  tasktemplate: {
    usual: under('template', 'image command args env resources ports health volumes'),
  },
  common: {
    usual: [
      ...under('constraints[]', 'attribute operator values limit'),
      ...under('conditions[]', 'reason message'),
      'pending.summary',
    ],
    bookkeeping: [
      ...under('after.parents[]', 'attempt before'),
      ...under('notices', 'firing failedAt updateAt preempted preemptedAt skipped skippedAt'),
      ...under('notices', 'blockedSince waitSince waitTo'),
      'gathering.baseline',
    ],
  },
};

export function outlineOf(page: string): Outline {
  const outline = OUTLINES[page];
  if (outline === undefined) throw new Error(`${page}.md has no outline; add one to OUTLINES`);
  return outline;
}

/** The manifest with which each page begins, unless it has a `reading`. */
export const MANIFESTS: ReadonlyMap<string, string> = new Map(
  Object.keys(OUTLINES)
    .filter((page) => outlineOf(page).reading === undefined)
    .map((page) => [
      page,
      readFileSync(join(import.meta.dirname, `examples/${page}.yaml`), 'utf8'),
    ]),
);
