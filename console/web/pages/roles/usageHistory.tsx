import { useEffect, useRef, useState } from 'preact/hooks';
import type { UsageHistoryView } from '../../../../common/model/usageHistory.ts';
import { percentText } from '../../../words/numbers.ts';
import { durationText } from '../../../words/times.ts';
import { shownTheme } from '../../app/theme.ts';
import { useLoaded } from '../../data/loaded.ts';
import { isUtc } from '../../data/timeZone.ts';
import { Block } from '../../parts/layout.tsx';
import { Answer } from '../../parts/states.tsx';
import { suggestReload } from '../../parts/suggestReload.ts';
import { Clock } from '../../parts/time.tsx';

const figuresText = (used: number, due: number): string =>
  `${percentText(used)} used, ${percentText(due)} due`;

function Chart({ pool, used, due, factor, series }: UsageHistoryView['pools'][number]) {
  const place = useRef<HTMLDivElement>(null);
  /** Index of the value under the pointer. */
  const [point = -1, setPoint] = useState<number>();
  const colours = shownTheme();
  const isDrawn = series !== undefined && series.used.length > 1;
  useEffect(() => {
    let end = (): void => undefined;
    let isHere = true;
    const draw = async (): Promise<void> => {
      const { plotUsageHistory } = await import('../../parts/chart/plot.ts');
      if (isHere && isDrawn && place.current)
        end = plotUsageHistory(place.current, series, setPoint);
    };
    draw().catch(suggestReload);
    return () => {
      isHere = false;
      end();
    };
  }, [series, colours, isUtc.value]);
  const pointed = series?.used[point];
  return (
    <figure class="chart">
      <figcaption>
        Pool {pool}{' '}
        {series && typeof pointed === 'number' ? (
          <span class="muted">
            {figuresText(pointed / 1000, (series.due[point] ?? 0) / 1000)} at{' '}
            <Clock at={series.endMs - (series.used.length - 1 - point) * series.stepMs} short />
          </span>
        ) : (
          <span class="muted">
            {figuresText(used, due)}, weight × {factor.toFixed(2)}
          </span>
        )}
      </figcaption>
      {isDrawn ? (
        <div ref={place} aria-hidden="true" />
      ) : (
        <p class="muted">No usage is recorded yet.</p>
      )}
    </figure>
  );
}

/** Plots a role's usage history against what was due, in each pool. */
export function UsageHistory({ role }: { readonly role: string }) {
  const answer = useLoaded<UsageHistoryView>(`api/past-use?role=${encodeURIComponent(role)}`, {
    everyMs: 60_000,
  });
  return (
    <Block title="Usage history">
      <Answer of={answer} missing={null}>
        {({ pools }) => (
          <>
            <div class="charts">
              {pools.map((row) => (
                <Chart key={row.pool} {...row} />
              ))}
            </div>
            {pools[0] && (
              <p class="muted">
                The area is the role's average part of what it shares with its siblings, with a
                half-life of {durationText(pools[0].halfLifeMs)}. The dashed line is the part that
                was due by weight.
              </p>
            )}
          </>
        )}
      </Answer>
    </Block>
  );
}
