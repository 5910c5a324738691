import { cronOfRun } from '../../../../common/model/dependencies/round.ts';
import { podSetKeyOf } from '../../../../common/model/guest.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { ownerKeyOf } from '../../../../common/model/ownerKey.ts';
import type { KubeObject, ResourceRef } from '../../../../common/ports/kubeApi.ts';
import type { FeedRows, FeedSums } from '../../../../common/schema/http/feed.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS, CRON_JOBS, SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import { taskChanges } from '../../capacity/taskChanges.ts';
import type { UsageBoard } from '../../capacity/usage.ts';
import { GuestSizing } from '../../jobs/sizing/guestSizing.ts';
import type { CacheReader } from '../../runtime/cache.ts';
import type { World } from '../../runtime/world.ts';
import { ownerKeyOfPod, shownJobOf } from '../../tasks/shownJob.ts';
import { adhocJobRow, cronJobRow, roundedSums, serviceJobRow } from './decideRows.ts';
import type { FeedTables } from './feedTables.ts';
import { gatherOwnerRow, type OwnerRow } from './gatherOwnerRow.ts';
import { markByRotation, readMarked } from './readMarked.ts';

interface JobRowsOptions {
  readonly world: Pick<World, 'serviceJobs' | 'adhocJobs' | 'cronJobs' | 'pods' | 'podSets'>;
  readonly sizing: Pick<GuestSizing, 'statusOf'>;
  readonly tables: FeedTables;
  readonly usage: Pick<UsageBoard, 'sums'>;
}

interface JobKind {
  readonly ref: ResourceRef;
  /** Calls `mark` for every job immediately, and again whenever a job changes. */
  readonly follow: (mark: (job: KubeObject) => void) => () => void;
  readonly row: (name: JobName, sums: FeedSums) => FeedRows['jobs'] | undefined;
}

interface JobName {
  readonly namespace: string;
  readonly name: string;
}

function kindOf<T extends KubeObject>(
  ref: ResourceRef,
  cache: CacheReader<T>,
  row: (job: T, sums: FeedSums) => FeedRows['jobs'],
): JobKind {
  return {
    ref,
    follow: (mark) => cache.subscribe(({ object }) => mark(object)),
    row: (name, sums) => {
      const job = cache.get(name);
      return job && row(job, sums);
    },
  };
}

/** Updates the rows of jobs of all three kinds, and of the owners of guests. */
export class JobRows {
  readonly #options: JobRowsOptions;
  readonly #kinds: ReadonlyMap<string, JobKind>;
  /** Keys (`kind/namespace/name`) of the jobs whose rows need a refresh. */
  readonly #marked = new Set<string>();
  readonly #markNext = markByRotation(this.#marked);
  /** Pods that existed at startup, and whose owners have not been marked yet. */
  #unread: Iterable<Pod> = [];
  /** Kept, because a row is read from all Pods of its owner, and mostly only its sums change. */
  readonly #owners = new Map<string, OwnerRow>();

  constructor(options: JobRowsOptions) {
    const { serviceJobs, adhocJobs, cronJobs } = options.world;
    this.#options = options;
    const kinds = [
      kindOf(SERVICE_JOBS, serviceJobs, serviceJobRow),
      kindOf(ADHOC_JOBS, adhocJobs, adhocJobRow),
      kindOf(CRON_JOBS, cronJobs, (cron, sums) =>
        cronJobRow(
          cron,
          sums,
          adhocJobs.byIndex('cron', `${cron.metadata.namespace}/${cron.metadata.name}`),
        ),
      ),
    ];
    this.#kinds = new Map(kinds.map((jobKind) => [jobKind.ref.kind, jobKind]));
  }

  /**
   * Marks every job for refresh immediately, and again whenever it changes. Returns a function that
   * unsubscribes.
   */
  follow(): () => void {
    const stops = [...this.#kinds].map(([kind, { follow }]) =>
      follow(({ metadata: { namespace = '', name } }) =>
        this.#marked.add(`${kind}/${namespace}/${name}`),
      ),
    );
    stops.push(
      // The row of a CronJob says why its runs wait.
      this.#options.world.adhocJobs.subscribeToChanges(({ object }) => {
        const cron = cronOfRun(object);
        if (cron !== undefined) this.#marked.add(`CronJob/${object.metadata.namespace}/${cron}`);
      }),
      ...this.#followPods(),
    );
    return () => {
      for (const stop of stops) stop();
    };
  }

  #followPods(): readonly (() => void)[] {
    const { pods, podSets } = this.#options.world;
    this.#unread = pods.list().values();
    return [
      taskChanges(pods, 'charge').subscribeToChanges(({ before, after }) => {
        for (const task of [before && liveTaskOf(before), after && liveTaskOf(after)])
          this.#mark(task && shownJobOf(task));
      }),
      pods.subscribeToChanges((event) => {
        if (event.kind === 'modified') this.#markOwnerOf(event.previous);
        this.#markOwnerOf(event.object);
      }),
      podSets.subscribeToChanges(({ object: { metadata, spec } }) => {
        const { namespace = '', name } = metadata;
        this.#mark(ownerKeyOf(namespace, spec.owner));
        // The members of a gang may have different owners.
        for (const pod of pods.byIndex('podSet', podSetKeyOf(namespace, name)))
          this.#markOwnerOf(pod);
      }),
    ];
  }

  #markOwnerOf(pod: Pod): void {
    this.#mark(ownerKeyOfPod(pod));
  }

  #mark(key: string | undefined): void {
    if (key === undefined) return;
    this.#marked.add(key);
    this.#owners.delete(key);
  }

  /** Updates the rows of jobs that are marked or whose usage is due. */
  *refresh(): Generator<void, void> {
    for (const pod of this.#unread) {
      this.#markOwnerOf(pod);
      yield;
    }
    this.#markNext(this.#options.usage.sums().jobs);
    yield* readMarked(this.#marked, (key) => this.#read(key));
  }

  #ownerRow(key: string, sums: FeedSums): FeedRows['jobs'] | undefined {
    const owner = this.#owners.get(key) ?? gatherOwnerRow(this.#options.world, key);
    if (owner === undefined) return undefined;
    this.#owners.set(key, owner);
    return {
      ...owner,
      ...sums,
      guests: { ...owner.guests, sizing: this.#options.sizing.statusOf(key) },
    };
  }

  #read(key: string): void {
    const { tables, usage } = this.#options;
    const sums = roundedSums(usage.sums().jobs.of(key));
    const { kind, namespace, name } = parseJobKey(key);
    const of = this.#kinds.get(kind);
    const row = of === undefined ? this.#ownerRow(key, sums) : of.row({ namespace, name }, sums);
    if (row === undefined) tables.delete('jobs', key);
    else tables.set('jobs', key, { row, access: { ref: of?.ref ?? PODS, namespace } });
  }
}
