import type { Condition, KubeObject } from '../../objects.ts';
import type { EmptyOwner } from '../facts.ts';
import { titleOf } from '../podFact.ts';
import { kindOf, type List } from './lister.ts';

interface Owner extends KubeObject {
  readonly spec: { readonly replicas?: number; readonly paused?: boolean };
  readonly status?: {
    readonly replicas?: number;
    readonly conditions?: readonly (Condition & { readonly lastUpdateTime?: string })[];
  };
}

function emptyOwnerOf(kind: string, { metadata, spec, status }: Owner): EmptyOwner | undefined {
  if (!spec.replicas || spec.paused || status?.replicas || metadata.deletionTimestamp)
    return undefined;
  const { name, namespace = '', creationTimestamp } = metadata;
  const conditions = status?.conditions ?? [];
  const times = [creationTimestamp, ...conditions.map(({ lastUpdateTime }) => lastUpdateTime)];
  return {
    title: titleOf(namespace, { kind, name }),
    namespace,
    sinceMs: Math.max(...times.flatMap((time) => (time ? Date.parse(time) : []))),
    refusal: conditions.find(({ type }) => type === 'ReplicaFailure')?.message,
  };
}

export async function gatherEmptyOwners(list: List): Promise<readonly EmptyOwner[]> {
  const read = (kind: string) =>
    list(kindOf('apps', `${kind.toLowerCase()}s`), {}, (owner: Owner) => emptyOwnerOf(kind, owner));
  return (await Promise.all(['Deployment', 'StatefulSet'].map(read))).flat();
}
