import { parseJobKey } from '../../../../common/model/keys.ts';
import type { KubeObject, ResourceRef } from '../../../../common/ports/kubeApi.ts';
import type { FeedRows, FeedSums } from '../../../../common/schema/http/feed.ts';
import { ADHOC_JOBS, CRON_JOBS, SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import type { CacheReader } from '../../runtime/cache.ts';
import type { World } from '../../runtime/world.ts';
import { adhocJobRow, cronJobRow, serviceJobRow } from './decideRows.ts';
import type { FeedTables } from './feedTables.ts';
import type { RunningSums } from './runningSums.ts';

interface JobRowsOptions {
  readonly world: Pick<World, 'serviceJobs' | 'adhocJobs' | 'cronJobs'>;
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

/** Updates the rows of jobs of all three kinds. */
export class JobRows {
  readonly #options: JobRowsOptions;
  readonly #kinds: ReadonlyMap<string, JobKind>;
  /** Keys (`kind/namespace/name`) of the jobs whose rows need a refresh. */
  readonly #marked = new Set<string>();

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
    return () => {
      for (const stop of stops) stop();
    };
  }

  /** Updates the rows of jobs that are marked or whose sums changed. */
  *refresh(): Generator<void, void> {
    for (const key of this.#options.sums.jobs.takeChanged()) this.#marked.add(key);
    for (const key of this.#marked) {
      this.#marked.delete(key);
      this.#read(key);
      yield;
    }
  }

  #read(key: string): void {
    const { tables, sums } = this.#options;
    const { kind, namespace, name } = parseJobKey(key);
    const of = this.#kinds.get(kind);
    const row = of?.row({ namespace, name }, sums.jobs.of(key));
    if (of === undefined || row === undefined) tables.delete('jobs', key);
    else tables.set('jobs', key, { row, access: { ref: of.ref, namespace } });
  }
}
