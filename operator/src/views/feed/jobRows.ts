import { podSetKeyOf } from '../../../../common/model/guest.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { ownerKeyOf } from '../../../../common/model/ownerKey.ts';
import type { KubeObject, ResourceRef } from '../../../../common/ports/kubeApi.ts';
import type { FeedRows, FeedSums } from '../../../../common/schema/http/feed.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS, CRON_JOBS, SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { GuestSizing } from '../../jobs/sizing/guestSizing.ts';
import type { CacheReader } from '../../runtime/cache.ts';
import type { World } from '../../runtime/world.ts';
import { ownerKeyOfPod } from '../../tasks/shownJob.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { adhocJobRow, cronJobRow, serviceJobRow } from './decideRows.ts';
import type { FeedTables } from './feedTables.ts';
import { gatherOwnerRow, type OwnerRow } from './gatherOwnerRow.ts';
import { readMarked } from './readMarked.ts';
import type { RunningSums } from './runningSums.ts';

interface JobRowsOptions {
  readonly world: Pick<World, 'serviceJobs' | 'adhocJobs' | 'cronJobs' | 'pods' | 'podSets'>;
  readonly sizing: Pick<GuestSizing, 'statusOf'>;
  readonly tables: FeedTables;
  readonly sums: RunningSums;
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
      kindOf(CRON_JOBS, cronJobs, cronJobRow),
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
    stops.push(...this.#followGuests());
    return () => {
      for (const stop of stops) stop();
    };
  }

  #followGuests(): readonly (() => void)[] {
    const { pods, podSets } = this.#options.world;
    this.#unread = pods.list().values();
    return [
      pods.subscribeToChanges((event) => {
        if (event.kind === 'modified') this.#markOwnerOf(event.previous);
        this.#markOwnerOf(event.object);
      }),
      podSets.subscribeToChanges(({ object: { metadata, spec } }) => {
        const { namespace = '', name } = metadata;
        this.#marked.add(ownerKeyOf(namespace, spec.owner));
        // The members of a gang may have different owners.
        for (const pod of pods.byIndex('podSet', podSetKeyOf(namespace, name)))
          this.#markOwnerOf(pod);
      }),
    ];
  }

  /** Call it for each live task in turn. The sizing of each owner is then read once in a round. */
  measure({ pod }: TaskView): void {
    const key = ownerKeyOfPod(pod);
    if (key !== undefined && this.#owners.get(key)?.liveUid === pod.metadata.uid)
      this.#marked.add(key);
  }

  #markOwnerOf(pod: Pod): void {
    const key = ownerKeyOfPod(pod);
    if (key !== undefined) this.#marked.add(key);
  }

  /** Updates the rows of jobs that are marked or whose sums changed. */
  *refresh(): Generator<void, void> {
    for (const pod of this.#unread) {
      this.#markOwnerOf(pod);
      yield;
    }
    const summed = new Set(this.#options.sums.jobs.takeChanged());
    yield* readMarked(this.#marked, (key) => {
      summed.delete(key);
      this.#owners.delete(key);
      this.#read(key);
    });
    yield* readMarked(summed, (key) => this.#read(key));
  }

  #ownerRow(key: string): FeedRows['jobs'] | undefined {
    const owner = this.#owners.get(key) ?? gatherOwnerRow(this.#options, key);
    if (owner === undefined) return undefined;
    this.#owners.set(key, owner);
    return { ...owner.row, ...this.#options.sums.jobs.of(key) };
  }

  #read(key: string): void {
    const { tables, sums } = this.#options;
    const { kind, namespace, name } = parseJobKey(key);
    const of = this.#kinds.get(kind);
    const row =
      of === undefined ? this.#ownerRow(key) : of.row({ namespace, name }, sums.jobs.of(key));
    if (row === undefined) tables.delete('jobs', key);
    else tables.set('jobs', key, { row, access: { ref: of?.ref ?? PODS, namespace } });
  }
}
