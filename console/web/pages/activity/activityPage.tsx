import { useMemo } from 'preact/hooks';
import type { Activity, ActivityEntry } from '../../../wire.ts';
import { activityShown } from '../../../words/activity.ts';
import { countText } from '../../../words/numbers.ts';
import { timeOf } from '../../../words/times.ts';
import { useLoaded } from '../../data/loaded.ts';
import { useOverview } from '../../data/overview.ts';
import { zonedText } from '../../data/timeZone.ts';
import { ActivityRows } from '../../parts/activityRows.tsx';
import { CopyButton } from '../../parts/copyButton.tsx';
import { Chip } from '../../parts/filterBar.tsx';
import { Head } from '../../parts/layout.tsx';
import { Answer, Empty } from '../../parts/states.tsx';
import { Clock } from '../../parts/time.tsx';
import { inQuery, setQuery } from '../../route/navigation.ts';
import { hrefOf, withQuery } from '../../route/route.ts';
import {
  type ActivityView,
  activityQuery,
  type Bucket,
  countOverTime,
  fixedQuery,
  nothingText,
  SPANS,
  type Span,
} from './activityQuery.ts';

const KINDS = [
  ['', 'Everything'],
  ['preemption', 'Preemptions'],
  ['job', 'Jobs and updates'],
  ['task', 'Tasks'],
  ['agent', 'Nodes'],
  ['cron', 'Schedules'],
  ['cluster', 'Roles and quotas'],
  ['use', 'Usage by role'],
  ['framework', 'Frameworks'],
] as const;
const ONLY = [
  ['trouble', 'Problems'],
  ['people', 'Changes by people'],
] as const;
const SPAN_WORDS = { '1h': 'Last hour', '6h': '6 hours', '24h': 'Day', '7d': 'Week' } as const;
const PAGE = 500;
const LIVE_MS = 10_000;
const BAD: ReadonlySet<string> = new Set(['failed', 'lost']);

const isBad = (entry: ActivityEntry): boolean => BAD.has(activityShown(entry).mark);

/** Histogram of entries over time. Clicking a bar selects its interval. */
function ActivityHistogram({
  buckets,
  nowMs,
}: {
  readonly buckets: readonly Bucket[];
  readonly nowMs: number;
}) {
  const maxCount = Math.max(1, ...buckets.map(({ count = 0 }) => count));
  const height = (count: number) => ({ height: `${(100 * count) / maxCount}%` });
  const choose = ({ fromMs, toMs }: Bucket): void =>
    setQuery({
      from: new Date(fromMs).toISOString(),
      to: new Date(toMs).toISOString(),
      span: '',
      after: '',
    });
  return (
    <div>
      <div class="over-time">
        {buckets.map((bucket) => {
          const at = zonedText(bucket.fromMs, nowMs, false);
          const { count, bad } = bucket;
          const text = count === undefined ? `${at}: on another page` : `${at}: ${count}`;
          return (
            <button
              type="button"
              key={bucket.fromMs}
              title={text}
              aria-label={text}
              disabled={count === 0}
              onClick={() => choose(bucket)}
            >
              {count === undefined ? (
                <i class="unknown" />
              ) : (
                <>
                  <i class="all" style={height(count - bad)} />
                  <i class="bad" style={height(bad)} />
                </>
              )}
            </button>
          );
        })}
      </div>
      <div class="over-time-axis muted">
        <Clock at={buckets[0]?.fromMs ?? nowMs} short />
        <span>highest bar: {countText(maxCount, 'entry', 'entries')}</span>
        <Clock at={buckets.at(-1)?.toMs ?? nowMs} short />
      </div>
    </div>
  );
}

/** Reads the view from the URL. */
function useView(): ActivityView & { readonly isFixed: boolean } {
  const given = inQuery('span', '1h');
  const span: Span = Object.hasOwn(SPANS, given) ? (given as Span) : '1h';
  const nowMs = useMemo(() => Math.ceil(Date.now() / 10_000) * 10_000, [location.search]);
  const fromMs = timeOf(inQuery('from'));
  const toMs = timeOf(inQuery('to')) ?? nowMs;
  return {
    kind: inQuery('kind'),
    only: inQuery('only'),
    about: inQuery('about'),
    after: inQuery('after'),
    fromMs: fromMs ?? toMs - SPANS[span],
    toMs,
    isFixed: fromMs !== undefined,
    isLive: inQuery('from') + inQuery('to') + inQuery('after') === '',
  };
}

const Filters = ({ isFixed, fromMs, toMs }: ReturnType<typeof useView>) => (
  <>
    <div class="filter">
      <input
        class="field"
        type="text"
        aria-label="About"
        placeholder="About shop/checkout, role:eng, node:node-7"
        spellcheck={false}
        value={inQuery('about')}
        onChange={({ currentTarget }) => setQuery({ about: currentTarget.value, after: '' })}
      />
      <nav class="chips" aria-label="Time">
        {isFixed ? (
          <a
            href={`${location.pathname}${withQuery(location.search, { from: '', to: '', after: '' })}`}
            aria-current="true"
            title="Back to the last hour"
          >
            {zonedText(fromMs, Date.now(), false)} to {zonedText(toMs, Date.now(), false)} ✕
          </a>
        ) : (
          Object.entries(SPAN_WORDS).map(([span, text]) => (
            <Chip key={span} name="span" value={span} usual="1h">
              {text}
            </Chip>
          ))
        )}
      </nav>
    </div>
    <div class="filter">
      <nav class="chips" aria-label="Kind">
        {KINDS.map(([kind, text]) => (
          <Chip key={kind} name="kind" value={kind} usual="">
            {text}
          </Chip>
        ))}
      </nav>
      <nav class="chips second" aria-label="Only">
        {ONLY.map(([only, text]) => (
          <Chip key={only} name="only" value={only}>
            {text}
          </Chip>
        ))}
      </nav>
    </div>
  </>
);

/** Links to the other pages of the list. */
const Pages = ({ view, next }: { readonly view: ActivityView; readonly next?: string }) => (
  <nav class="chips" aria-label="Pagination">
    {view.after === '' ? null : (
      <a class="link" href={hrefOf('activity', fixedQuery({ ...view, after: '' }))}>
        Newest
      </a>
    )}
    {next === undefined ? null : (
      <a class="link" href={hrefOf('activity', fixedQuery({ ...view, after: next }))}>
        Earlier
      </a>
    )}
  </nav>
);

export function ActivityPage() {
  const asked = useView();
  const when = asked.isLive ? { everyMs: LIVE_MS } : {};
  const answer = useLoaded<Activity>(`api/activity?${activityQuery(asked, PAGE)}`, when);
  // The request stays the same while the range moves on, so that the list does not load anew.
  const movedMs = asked.isLive ? Math.max(0, (answer.asOf ?? 0) - asked.toMs) : 0;
  const view = { ...asked, fromMs: asked.fromMs + movedMs, toMs: asked.toMs + movedMs };
  const entries = (answer.data?.entries ?? []).filter(
    ({ timestamp }) => Date.parse(timestamp) >= view.fromMs,
  );
  const isWhole = useOverview().data?.isWhole ?? true;
  return (
    <>
      <Head title="Activity">
        <CopyButton
          title="Copy link"
          text={`${location.origin}${hrefOf('activity', fixedQuery(view))}`}
        />
      </Head>
      <Filters {...view} />
      {isWhole ? null : (
        <p class="muted">You see only entries about objects that you may list with kubectl.</p>
      )}
      <Answer
        of={answer}
        what="Reading the journal"
        missing={
          <Empty title="The operator has no journal">
            The chart value <code>journal.store.enabled</code> records events for 30 days. Without
            it only recent events exist: <code>kubectl get events -A</code>
          </Empty>
        }
      >
        {({ next }) =>
          entries.length === 0 ? (
            <Empty title={nothingText(next)}>
              <Pages view={view} {...(next === undefined ? {} : { next })} />
            </Empty>
          ) : (
            <>
              <ActivityHistogram
                nowMs={view.toMs}
                buckets={countOverTime(
                  entries.map((entry) => ({
                    atMs: Date.parse(entry.timestamp),
                    isBad: isBad(entry),
                  })),
                  view,
                  next !== undefined,
                )}
              />
              <ActivityRows entries={entries} withMessage />
              <Pages view={view} {...(next === undefined ? {} : { next })} />
            </>
          )
        }
      </Answer>
    </>
  );
}
