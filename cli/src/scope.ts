import type { Options } from './command.ts';
import type { KubeObject } from './objects.ts';
import type { Column } from './table.ts';

export const ALL_NAMESPACES = ['-A, --all-namespaces', 'objects of all namespaces'] as const;

/** Arguments of kubectl for `--all-namespaces`. */
export const inScope = ({ allNamespaces }: Options): readonly string[] =>
  allNamespaces === true ? ['--all-namespaces'] : [];

/** The namespace column, shown only with `--all-namespaces`. */
export const placeColumns = ({ allNamespaces }: Options): readonly Column<KubeObject>[] =>
  allNamespaces === true ? [['NAMESPACE', ({ metadata }) => metadata.namespace]] : [];
