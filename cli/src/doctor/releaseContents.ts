import type { KubeObject } from '../objects.ts';

/** The names of the objects that a release needs. The chart writes them in `_contents.tpl`. */
export interface Contents {
  readonly crds: readonly string[];
  /** The policy or webhook that sets the gate. */
  readonly gate: string;
  readonly policies: readonly string[];
}

const ANNOTATION = 'mezzo.dev/contents';

const isNames = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.every((name) => typeof name === 'string');

function parsed(text: string): Partial<Record<keyof Contents, unknown>> {
  try {
    return { ...(JSON.parse(text) as object) };
  } catch {
    return {};
  }
}

/**
 * Reads the contents from the first of a release's objects that lists them. Returns undefined for the
 * releases up to 0.5.0, which list nothing. Errors: the annotation has been damaged.
 */
export function contentsOf(objects: readonly KubeObject['metadata'][]): Contents | undefined {
  const listing = objects.find(({ annotations }) => annotations?.[ANNOTATION] !== undefined);
  if (listing === undefined) return undefined;
  const { crds, gate, policies } = parsed(listing.annotations?.[ANNOTATION] ?? '');
  if (isNames(crds) && typeof gate === 'string' && isNames(policies))
    return { crds, gate, policies };
  throw new Error(
    `the annotation ${ANNOTATION} of ${listing.name} is damaged; upgrade the release to restore it`,
  );
}

export const isGateOf = (contents: Contents | undefined, name: string): boolean =>
  contents === undefined ? name.endsWith('-gate') : name === contents.gate;

// What the releases up to 0.5.0 installed with any values, without the release's prefix. These lists
// describe the past, so a change of the chart never changes them.
const UNLISTED_POLICIES = ['bindings', 'evictions', 'jobs'];
/** The release 0.4.0 has these instead of `pod-rules`. */
const SEPARATE_POD_POLICIES = ['admission', 'exemptions', 'guests', 'task-metadata', 'task-pods'];

/** Returns the policies that a release needs, and of which neither policy nor binding exists. */
export function absentPolicies(
  contents: Contents | undefined,
  policies: readonly { readonly name: string }[],
): readonly string[] {
  const names = policies.map(({ name }) => name);
  if (contents !== undefined) return contents.policies.filter((name) => !names.includes(name));
  const lacks = (suffix: string): boolean =>
    !names.some((name) => name.endsWith(`-${suffix}`) && !name.endsWith('-system-evictions'));
  const forPods = SEPARATE_POD_POLICIES.some(lacks) ? ['pod-rules'] : [];
  return [...UNLISTED_POLICIES, ...forPods].filter(lacks);
}
