import type { FeedRows } from '../../../common/schema/http/feed.ts';
import type { ActivityEntry } from '../../../console/wire.ts';

export const SIZES = {
  empty: { agents: 0, jobs: 0, tasks: 0 },
  small: { agents: 6, jobs: 9, tasks: 60 },
  normal: { agents: 480, jobs: 130, tasks: 4_800 },
  large: { agents: 5_000, jobs: 612, tasks: 50_000 },
} as const;
export type Size = keyof typeof SIZES;

export type Writable<T> = { -readonly [Field in keyof T]: T[Field] };
export type Role = Writable<FeedRows['roles']>;
export type Job = Writable<FeedRows['jobs']>;
export type Task = Writable<FeedRows['tasks']>;
export type Agent = Writable<FeedRows['agents']>;

/** Generated data of one cluster, in the rows of the feed. */
export interface World {
  readonly size: Size;
  /** Ages are counted from here, so that screenshots show the same ones. */
  readonly madeMs: number;
  readonly roles: Map<string, Role>;
  readonly jobs: Map<string, Job>;
  readonly agents: Map<string, Agent>;
  readonly tasks: Map<string, Task>;
  readonly frameworks: Map<string, FeedRows['frameworks']>;
  readonly offers: Map<string, FeedRows['offers']>;
  readonly events: readonly ActivityEntry[];
}

export const GIB = 2 ** 30;
export const MINUTE = 60_000;

/** The version of every job until a page writes it. */
export const MADE_VERSION = '48113';
