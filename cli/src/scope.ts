import type { Options } from './command.ts';
import type { KubeObject } from './objects.ts';
import type { Column } from './table.ts';

export const ALL_NAMESPACES = ['-A, --all-namespaces', 'objects of all namespaces'] as const;

/** Arguments of kubectl for `--all-namespaces` and `--selector`, with further required labels. */
export function inScope(
  { allNamespaces, selector }: Options,
  ...labels: readonly string[]
): readonly string[] {
  const terms = selector ? [...labels, String(selector)] : labels;
  return [
    ...(allNamespaces === true ? ['--all-namespaces'] : []),
    ...(terms.length === 0 ? [] : [`--selector=${terms.join(',')}`]),
  ];
}

export const LABELS_COLUMN: Column<KubeObject> = [
  'LABELS',
  ({ metadata }) =>
    Object.entries(metadata.labels ?? {})
      .map((pair) => pair.join('='))
      .join(','),
  'wide',
];

/** The namespace column, shown only with `--all-namespaces`. */
export const placeColumns = ({ allNamespaces }: Options): readonly Column<KubeObject>[] =>
  allNamespaces === true ? [['NAMESPACE', ({ metadata }) => metadata.namespace]] : [];
