import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import type { Directory, FileEntry } from '../../../../../common/model/inspect/openPath.ts';
import type { FileTail } from '../../../../wire.ts';
import { amountText } from '../../../../words/amounts.ts';
import { countText } from '../../../../words/numbers.ts';
import { TableHead } from '../../../parts/tableHead.tsx';
import { drawnText } from '../../../parts/text/drawnText.tsx';
import { Clock } from '../../../parts/time.tsx';
import { withQuery } from '../../../route/route.ts';

const PathLink = ({ path, text }: { readonly path: string; readonly text: string }) => (
  <a
    class="link file-name"
    data-step
    href={location.pathname + withQuery(location.search, { path })}
  >
    {text}
  </a>
);

/** A path in which each directory is a link. */
export function Crumbs(props: { readonly path: string; readonly linkTarget: string | undefined }) {
  const steps = props.path.split(/(?<=\/)/);
  return (
    <nav class="crumbs mono" aria-label="Path">
      {steps.slice(0, -1).map((step, index) => {
        const path = steps.slice(0, index + 1).join('');
        return <PathLink key={path} path={path} text={step} />;
      })}
      <span class="file-name">{steps.at(-1)}</span>
      {props.linkTarget === undefined ? null : (
        <span class="muted">, a link to {props.linkTarget}</span>
      )}
    </nav>
  );
}

function EntryRow({ entry, parent }: { readonly entry: FileEntry; readonly parent: string }) {
  const { name, type, sizeBytes, modifiedMs } = entry;
  const path = `${parent.replace(/\/$/, '')}/${name}`;
  return (
    <tr>
      <td class="fill mono" title={name}>
        <PathLink path={path} text={type === 'directory' ? `${name}/` : name} />
      </td>
      <td class="muted">{type}</td>
      <td class="mono right">{sizeBytes === undefined ? null : amountText('disk', sizeBytes)}</td>
      <td class="mono right at-600">
        <Clock at={modifiedMs} />
      </td>
    </tr>
  );
}

export function Entries({ path, entries, isPartial }: Directory) {
  if (entries.length === 0 && !isPartial) return <p class="empty">The directory is empty.</p>;
  return (
    <>
      {isPartial ? (
        <p class="notice">
          The directory has more than these {countText(entries.length, 'entry', 'entries')}. To open
          another, type its path.
        </p>
      ) : null}
      <table aria-label="Files">
        <TableHead of={{ Name: '', Type: '', Size: 'right', Modified: 'right at-600' }} />
        <tbody>
          {entries.map((entry) => (
            <EntryRow key={entry.name} entry={entry} parent={path} />
          ))}
        </tbody>
      </table>
    </>
  );
}

export function Tail({ text, sizeBytes, isPartial }: FileTail) {
  const box = useRef<HTMLPreElement>(null);
  const drawn = useMemo(() => drawnText(text ?? ''), [text]);
  useLayoutEffect(() => {
    box.current?.scrollTo(0, box.current.scrollHeight);
  }, [text]);
  const size = amountText('disk', sizeBytes);
  if (sizeBytes === 0) return <p class="empty">The file is empty.</p>;
  if (text === null)
    return <p class="empty">This is a binary file of {size}. You can download it.</p>;
  return (
    <>
      <pre ref={box} class="words output" role="log" aria-label="Content" tabIndex={0}>
        {drawn}
      </pre>
      <p class="muted">
        {isPartial
          ? `The end of ${size}. Download the file for the rest.`
          : `The whole file, ${size}.`}
      </p>
    </>
  );
}
