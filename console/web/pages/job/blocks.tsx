import type { ComponentChildren } from 'preact';
import { numberText } from '../../../words/numbers.ts';
import { openPage } from '../../route/navigation.ts';
import { BLOCKS, type BlockKind, countBlocks, type InstanceBlock } from './decideBlocks.ts';

/** Maximum number of individual blocks. Larger jobs are drawn as a single bar. */
const MAX_BLOCKS = 1_000;

type Words = { readonly [Kind in BlockKind]?: string };

/** A click on a block opens its task. */
const open = (event: MouseEvent): void => {
  const task = event.target instanceof HTMLElement ? event.target.dataset['task'] : undefined;
  if (task !== undefined) openPage(`tasks/${task}`);
};

const Single = ({
  blocks,
  words,
}: {
  readonly blocks: readonly InstanceBlock[];
  readonly words: Words;
}) => (
  <div class="blocks" onClick={open}>
    {blocks.map(({ instance, kind, task }) => (
      <i
        key={instance}
        class={`b-${kind}`}
        title={`${instance}: ${words[kind] ?? kind}`}
        data-task={task}
      />
    ))}
  </div>
);

const Parts = (props: {
  readonly counts: ReturnType<typeof countBlocks>;
  readonly all: number;
}) => (
  <div class="parts">
    {BLOCKS.map((kind) => (
      <i
        key={kind}
        class={`b-${kind}`}
        style={{ width: `${(100 * props.counts[kind]) / Math.max(1, props.all)}%` }}
      />
    ))}
  </div>
);

/** One block per instance, with a legend. */
export function Blocks(props: {
  readonly blocks: readonly InstanceBlock[];
  /** Legend labels to show instead of the default names of the block kinds. */
  readonly words?: Words;
  readonly children?: ComponentChildren;
}) {
  const { blocks, words = {} } = props;
  const counts = countBlocks(blocks);
  return (
    <>
      {blocks.length > MAX_BLOCKS ? (
        <Parts counts={counts} all={blocks.length} />
      ) : (
        <Single blocks={blocks} words={words} />
      )}
      <div class="legend">
        {BLOCKS.filter((kind) => counts[kind] > 0).map((kind) => (
          <span key={kind}>
            <i class={`block-sample b-${kind}`} />
            {numberText(counts[kind])} {words[kind] ?? kind}
          </span>
        ))}
        {props.children}
      </div>
    </>
  );
}
