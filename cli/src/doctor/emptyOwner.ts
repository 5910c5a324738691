// Decides when a Deployment or StatefulSet counts as having no Pods.

import type { Condition, KubeObject } from '../objects.ts';
import type { EmptyOwner } from './facts.ts';
import { titleOf } from './podFact.ts';

export interface ReplicaOwner extends KubeObject {
  readonly spec: { readonly replicas?: number; readonly paused?: boolean };
  readonly status?: {
    readonly replicas?: number;
    readonly conditions?: readonly (Condition & { readonly lastUpdateTime?: string })[];
  };
}

export function emptyOwnerOf(
  kind: string,
  { metadata, spec, status }: ReplicaOwner,
): EmptyOwner | undefined {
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
