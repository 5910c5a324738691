import type { Node } from '../../../../common/schema/kubeObjects.ts';
import { FEATURE_PREFIX } from '../../capacity/hardwareLabels.ts';

/** The annotation that lists the labels that Mezzo wrote, without their common prefix. */
export const OWN_LABELS = 'mezzo.dev/hardware-labels';
/**
 * Matches the annotation in which node-feature-discovery lists its labels. If it runs several
 * instances, each has its own annotation: `NAME.nfd.node.kubernetes.io/…`.
 */
const NFD_LABELS = /(^|\.)nfd\.node\.kubernetes\.io\/feature-labels$/;

export interface NodeLabelsPatch {
  readonly metadata: {
    readonly resourceVersion?: string;
    /** Null removes a label. */
    readonly labels: { readonly [name: string]: string | null };
    readonly annotations: { readonly [name: string]: string };
  };
}

/**
 * Returns the patch that sets a node's hardware labels; undefined if the labels are up to date.
 * Guarantees: changes only labels that Mezzo wrote and that node-feature-discovery does not claim.
 */
export function decideNodeLabels(
  node: Node,
  wanted: { readonly [name: string]: string },
): NodeLabelsPatch | undefined {
  const { labels: present = {}, annotations = {}, resourceVersion } = node.metadata;
  const written = namesIn(annotations[OWN_LABELS]);
  const ofNfd = new Set(
    Object.entries(annotations).flatMap(([name, list]) =>
      NFD_LABELS.test(name) ? namesIn(list) : [],
    ),
  );
  const own = new Set(written.filter((name) => !ofNfd.has(name)));
  const mayWrite = (name: string): boolean =>
    own.has(name) || (present[name] === undefined && !ofNfd.has(name));
  const kept = Object.keys(wanted).filter(mayWrite).sort();
  const labels: { [name: string]: string | null } = {};
  for (const name of kept) {
    if (present[name] !== wanted[name]) labels[name] = wanted[name] ?? null;
  }
  for (const name of own) {
    if (wanted[name] === undefined && present[name] !== undefined) labels[name] = null;
  }
  const list = kept.map((name) => name.slice(FEATURE_PREFIX.length)).join(',');
  if (Object.keys(labels).length === 0 && list === (annotations[OWN_LABELS] ?? ''))
    return undefined;
  return {
    metadata: {
      ...(resourceVersion !== undefined && { resourceVersion }),
      labels,
      annotations: { [OWN_LABELS]: list },
    },
  };
}

/**
 * Returns the full names of the listed labels. node-feature-discovery lists its own labels without
 * their prefix.
 */
function namesIn(list: string | undefined): readonly string[] {
  return (list ?? '')
    .split(',')
    .filter((name) => name !== '')
    .map((name) => (name.includes('/') ? name : `${FEATURE_PREFIX}${name}`));
}
