import type { GuestOwner } from './guest.ts';

// Views show the guests of one owner as one job, however many PodSets they form. Its key has the
// form of a job key: `Deployment/shop/web`.

/** The kinds in keys that do not stand for an owner of guests. */
const OWN_KINDS: ReadonlySet<string> = new Set([
  'ServiceJob',
  'AdhocJob',
  'CronJob',
  'Framework',
  'Agent',
  'PodSet',
]);

/** The API server does not validate the kind and name in an owner reference. */
const keyPart = (text: string): string => text.slice(0, 253).replace(/[^\w.-]|^\./g, '_');

/**
 * Returns the key of an owner of guests.
 * Guarantees: it is never the key of a job or framework, although other projects have kinds of the
 * same names.
 */
export const ownerKeyOf = (namespace: string, { kind, name }: GuestOwner): string =>
  `${OWN_KINDS.has(kind) ? 'Other' : ''}${keyPart(kind)}/${namespace}/${keyPart(name)}`;

export const isOwnerKind = (kind: string): boolean => kind !== '' && !OWN_KINDS.has(kind);

export const isOwnerKey = (key: string | undefined): boolean =>
  isOwnerKind(key?.split('/', 1)[0] ?? '');
