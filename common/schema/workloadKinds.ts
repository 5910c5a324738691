import { GANG_OWNER_KINDS } from './gangOwner.ts';

/** The API groups of the workloads of Kubernetes itself, by kind. */
export const BUILT_IN_WORKLOADS: ReadonlyMap<string, string> = new Map([
  ['Deployment', 'apps'],
  ['StatefulSet', 'apps'],
  ['Job', 'batch'],
  ['CronJob', 'batch'],
]);

/** The kinds that run as an owner of gangs: a RayCluster or a JobSet. */
export const OUTER_KINDS: readonly string[] = ['RayJob', 'TrainJob'];

/** The kinds of other controllers whose specs Mezzo understands. */
export const WORKLOAD_KINDS: readonly string[] = [
  ...new Set([...BUILT_IN_WORKLOADS.keys(), ...GANG_OWNER_KINDS, ...OUTER_KINDS]),
];

interface Typed {
  readonly apiVersion?: string;
  readonly kind: string;
}

/** True for a Pod or one of `WORKLOAD_KINDS`. Other projects also have a Job or a CronJob. */
export function isWorkload({ apiVersion = '', kind }: Typed): boolean {
  if (kind === 'Pod') return apiVersion === 'v1';
  const group = BUILT_IN_WORKLOADS.get(kind);
  return group === undefined ? WORKLOAD_KINDS.includes(kind) : apiVersion.startsWith(`${group}/`);
}

export interface Suspendable {
  readonly suspend?: boolean;
  readonly runPolicy?: { readonly suspend?: boolean };
}

/** Returns the merge patch that resumes a workload; undefined if it is not suspended. */
export function resumingPatchOf(spec: Suspendable | undefined): object | undefined {
  if (spec?.runPolicy?.suspend === true) return { spec: { runPolicy: { suspend: false } } };
  return spec?.suspend === true ? { spec: { suspend: false } } : undefined;
}
