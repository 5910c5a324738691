import { isPodSetKey } from '../../../../common/model/guest.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { countText } from '../../../words/numbers.ts';
import { ruleText } from '../../../words/reasons.ts';

const HOUR = 3_600_000;

/** The preemptions in the status of a job. */
export interface PreemptionLists {
  readonly preempted?:
    | readonly {
        readonly id: string;
        readonly by: string;
        readonly rule: string;
        readonly at: string;
      }[]
    | undefined;
  readonly preemptions?:
    | readonly {
        readonly id: string;
        readonly startedAt: string;
        readonly rule: string;
        readonly victims: readonly { readonly job: string }[];
        readonly shareBefore?: string | undefined;
        readonly shareAfter?: string | undefined;
      }[]
    | undefined;
}

/**
 * One line about preemptions, in three parts: `6 tasks preempted by` `shop/checkout`
 * `: production goes before lower tiers`.
 */
export interface PreemptionNote {
  readonly atMs: number;
  readonly before: string;
  /** `kind/namespace/name`. */
  readonly who: string;
  readonly after: string;
  /**
   * Ids of the preemption records in the status of the preempting job (`who`). Those records
   * contain the shares.
   */
  readonly ids?: readonly string[];
}

type Preempted = NonNullable<PreemptionLists['preempted']>[number];
type Preemption = NonNullable<PreemptionLists['preemptions']>[number];

/** One victim of a preemption. */
type Gain = Preemption & { readonly job: string };

function lostNote(lost: readonly Preempted[]): PreemptionNote {
  const first = lost[0] as Preempted;
  return {
    atMs: Date.parse(first.at),
    before: `${countText(lost.length, 'task')} preempted by`,
    who: first.by,
    after: `: ${ruleText(first.rule)}`,
    ids: lost.map(({ id }) => id),
  };
}

/**
 * Describes how the role's share changed from before the oldest preemption to after the newest.
 * `preemptions` is sorted newest first. Returns an empty string if the shares are unknown.
 */
export function shareText(preemptions: readonly Preemption[]): string {
  const from = preemptions.at(-1)?.shareBefore;
  const to = preemptions[0]?.shareAfter;
  return from === undefined || to === undefined ? '' : `; share of its role: ${from}, then ${to}`;
}

function gainNote(gains: readonly Gain[]): PreemptionNote {
  const newest = gains[0] as Gain;
  return {
    atMs: Date.parse(newest.startedAt),
    before: `${countText(new Set(gains.map(({ id }) => id)).size, 'instance')} preempted ${countText(gains.length, 'task')} of`,
    who: newest.job,
    after: `: ${ruleText(newest.rule)}${shareText(gains)}`,
  };
}

/** Preemptions of the last hour, the newest first; similar ones are grouped. */
export function preemptionNotes(
  { preempted = [], preemptions = [] }: PreemptionLists,
  nowMs: number,
): readonly PreemptionNote[] {
  const isNew = (at: string): boolean => nowMs - Date.parse(at) < HOUR;
  const lost = Map.groupBy(
    preempted.filter(({ at }) => isNew(at)),
    ({ by, rule }) => `${by} ${rule}`,
  );
  const gained = Map.groupBy(
    preemptions
      .filter(({ startedAt }) => isNew(startedAt))
      .flatMap((record) => record.victims.map((victim) => ({ ...record, ...victim }))),
    ({ job, rule }) => `${job} ${rule}`,
  );
  const notes = [...[...lost.values()].map(lostNote), ...[...gained.values()].map(gainNote)];
  return notes.toSorted((left, right) => right.atMs - left.atMs);
}

/**
 * Returns the key of the page for one side of a preemption. A PodSet is shown on the page of its
 * owner. Other causes of an eviction, such as an agent or a Pod, have only a name.
 */
export function pageOf(
  who: string,
  jobs: Iterable<Pick<FeedRows['jobs'], 'job' | 'guests'>> = [],
): string | undefined {
  if (!isPodSetKey(who)) return /^(Service|Adhoc|Cron)Job\//.test(who) ? who : undefined;
  const { namespace, name } = parseJobKey(who);
  return [...jobs].find(
    ({ job, guests }) => guests?.sets.includes(name) && parseJobKey(job).namespace === namespace,
  )?.job;
}
