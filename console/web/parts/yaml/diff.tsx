import type { DiffLine } from './lineDiff.ts';

const SIGNS = { same: ' ', gone: '−', new: '+' };

/** Renders a line diff. `undefined` entries mark omitted lines. */
export const Diff = ({ lines }: { readonly lines: readonly (DiffLine | undefined)[] }) => (
  <pre class="diff">
    {lines.map((line, index) => (
      // biome-ignore lint/suspicious/noArrayIndexKey: lines have no other name
      <div key={index} class={line?.kind ?? 'muted'}>
        {line === undefined ? '⋯' : `${SIGNS[line.kind]} ${line.text}`}
      </div>
    ))}
  </pre>
);
