import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { LogLine } from '../../../../wire.ts';
import { countText } from '../../../../words/numbers.ts';
import { utcText } from '../../../../words/times.ts';
import { now } from '../../../data/now.ts';
import { refusalText } from '../../../data/refusalText.ts';
import { zonedText } from '../../../data/timeZone.ts';
import { visibleRows } from '../../../parts/grid/visibleRows.ts';
import { drawnText } from '../../../parts/text/drawnText.tsx';
import { rem, textScale } from '../../../parts/textSize.ts';
import { inQuery, setQuery } from '../../../route/navigation.ts';
import { linesOf, linesWith } from './logBuffer.ts';
import { edgeOf, LogNames } from './logNames.tsx';
import { BEGINNINGS, beginningFor, sinceOf } from './logQuery.ts';
import { type Logs, useLogs } from './useLogs.ts';

const LINE_PX = 18;
/**
 * Maximum number of lines shown when line wrapping is on. Wrapped lines vary in height, so
 * off-screen lines must be rendered too.
 */
const MAX_WRAPPED = 2_000;

const Line = ({ line, pods }: { readonly line: LogLine; readonly pods: readonly string[] }) => (
  <div
    class={pods.length > 1 ? `line ${edgeOf(pods, line.pod)}` : 'line'}
    title={pods.length > 1 ? line.pod : undefined}
  >
    {line.time === null ? null : (
      <time title={utcText(line.time)}>{zonedText(line.time, now.peek())}</time>
    )}
    {drawnText(line.line)}
    {line.cut === undefined ? null : <span class="control">… {line.cut} bytes cut</span>}
  </div>
);

/** Renders the visible lines. When scrolled to the end, the view follows new lines. */
function Lines(props: {
  readonly lines: readonly LogLine[];
  readonly pods: readonly string[];
  readonly isWrapped: boolean;
}) {
  const { lines, pods, isWrapped } = props;
  const box = useRef<HTMLDivElement>(null);
  const follows = useRef(true);
  const height = LINE_PX * textScale();
  const [top, setTop] = useState(0);
  useLayoutEffect(() => {
    if (follows.current && box.current) box.current.scrollTop = box.current.scrollHeight;
  });
  const scroll = (): void => {
    const { scrollTop = 0, scrollHeight = 0, clientHeight = 0 } = box.current ?? {};
    follows.current = scrollHeight - scrollTop - clientHeight < height * 2;
    setTop(Math.floor(scrollTop / (height * 6)) * height * 6);
  };
  const view = { top, height: (box.current?.clientHeight ?? 600) + height * 6 };
  const { from, to } = isWrapped
    ? { from: Math.max(0, lines.length - MAX_WRAPPED), to: lines.length }
    : visibleRows(lines.length, height, view);
  return (
    <div
      ref={box}
      class={isWrapped ? 'log wrapped' : 'log'}
      role="log"
      data-key="log"
      aria-label="Log"
      tabIndex={0}
      onScroll={scroll}
    >
      <div {...(isWrapped ? {} : { style: { height: rem(lines.length * LINE_PX) } })}>
        <div {...(isWrapped ? {} : { style: { transform: `translateY(${rem(from * LINE_PX)})` } })}>
          {lines.slice(from, to).map((line, index) => (
            <Line key={from + index} line={line} pods={pods} />
          ))}
        </div>
      </div>
    </div>
  );
}

function download(lines: readonly LogLine[], name: string): void {
  const text = lines
    .map(({ time, line }) => `${time === null ? '' : `${new Date(time).toISOString()} `}${line}\n`)
    .join('');
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text], { type: 'text/plain' }));
  link.download = `${name.replaceAll('/', '-')}.log`;
  link.click();
  URL.revokeObjectURL(link.href);
}

/** Returns banners for logs that were refused, were interrupted, or exceed the browser's buffer. */
function notesOf({ pods, buffer, isCut }: Logs): readonly string[] {
  const refused = [...pods.values()].filter(({ state }) => state === 'refused');
  return [
    ...refused.map(({ pod, text }) => `${pod}: ${refusalText(text ?? 'its log cannot be read')}`),
    ...(isCut && refused.length === 0 ? ['Connection lost; reload the page to continue.'] : []),
    ...(buffer.dropped > 0
      ? [`${countText(buffer.dropped, 'line is', 'lines are')} not shown here; use kubectl logs.`]
      : []),
  ];
}

/**
 * Dropdown that selects where the log starts. The choice is stored in the URL as an absolute time,
 * and the dropdown then shows that time.
 */
function Beginning() {
  const given = inQuery('since');
  const since = Object.hasOwn(BEGINNINGS, given) ? undefined : sinceOf(given, 0);
  return (
    <select
      class="field beginning"
      aria-label="Where the log begins"
      value={given}
      onChange={({ currentTarget }) =>
        setQuery({ since: beginningFor(currentTarget.value, Date.now()) })
      }
    >
      {since === undefined ? null : (
        <option value={given}>since {zonedText(since, now.peek())}</option>
      )}
      {Object.entries(BEGINNINGS).map(([value, { text }]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  );
}

function whyEmpty({ pods, buffer }: Logs): string {
  if (buffer.lines.length > 0) return 'This part of the log has no output of the process.';
  if (pods.size === 0) return 'Opening the log …';
  return [...pods.values()].some(({ state }) => state === 'open') ? 'No output yet.' : 'No output.';
}

/** Merged view of the logs of up to 20 tasks. */
export function LogView(props: {
  readonly pods: readonly string[];
  /** Further controls. */
  readonly children?: ComponentChildren;
}) {
  const { pods } = props;
  const [isPaused, setPaused] = useState(false);
  const logs = useLogs(pods, isPaused);
  const isWrapped = inQuery('wrap') === 'yes';
  const own = linesOf(logs.buffer.lines, inQuery('process'));
  const lines = linesWith(own, inQuery('find'));
  return (
    <>
      <div class="filter">
        <input
          class="field"
          type="text"
          aria-label="Find in the log"
          placeholder="Find in the log"
          value={inQuery('find')}
          onInput={({ currentTarget }) => setQuery({ find: currentTarget.value })}
        />
        <Beginning />
        {props.children}
        <label class="check">
          <input
            type="checkbox"
            checked={isWrapped}
            onChange={({ currentTarget }) => setQuery({ wrap: currentTarget.checked ? 'yes' : '' })}
          />
          wrap
        </label>
        <button type="button" class="button" onClick={() => setPaused(!isPaused)}>
          {isPaused ? 'Resume' : 'Pause'}
        </button>
        <button type="button" class="button" onClick={() => download(lines, pods[0] ?? 'log')}>
          Download
        </button>
        <span class="muted">{countText(lines.length, 'line')}</span>
      </div>
      {pods.length > 1 ? <LogNames pods={pods} /> : null}
      {notesOf(logs).map((note) => (
        <p key={note} class="muted">
          {note}
        </p>
      ))}
      {lines.length === 0 ? (
        <p class="empty">{own.length > 0 ? 'No line contains this text.' : whyEmpty(logs)}</p>
      ) : (
        <Lines lines={lines} pods={pods} isWrapped={isWrapped} />
      )}
    </>
  );
}
