import { amountOf, type Resources } from '../../../../common/model/resources.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Container, Pod } from '../../../../common/schema/kubeObjects.ts';
import { requestsAsked } from '../../../../common/schema/podRequests.ts';
import { resourcesFromKube } from '../../../../common/schema/quantity.ts';
import { isBestEffort } from '../../tasks/borrowerShape.ts';

type Amounts = { readonly [name: string]: string };

interface Scope {
  readonly scopeName: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

/** The fields of a Kubernetes ResourceQuota that Mezzo reads. */
export interface ResourceQuota extends KubeObject {
  readonly spec?: {
    readonly scopes?: readonly string[];
    readonly scopeSelector?: { readonly matchExpressions?: readonly Scope[] };
  };
  readonly status?: { readonly hard?: Amounts; readonly used?: Amounts };
}

/** The number of further Pods that fit, and the ResourceQuota entry that sets this limit. */
export interface QuotaRoom extends Pick<QuotaCharge, 'quota' | 'entry'> {
  readonly pods: number;
}

/** Returns how many more Pods with these charges fit, or undefined if nothing restricts them. */
export function decideQuotaRoom(charges: readonly QuotaCharge[]): QuotaRoom | undefined {
  let least: QuotaRoom | undefined;
  for (const { quota, entry, needed, free } of charges) {
    const pods = Math.max(0, Math.floor(free / needed));
    if (least === undefined || pods < least.pods) least = { pods, quota, entry };
  }
  return least;
}

/** One entry of a ResourceQuota, such as `requests.cpu`, with what one Pod needs and what is free. */
export interface QuotaCharge {
  /** `namespace/quota/entry`, which is unique in the cluster. */
  readonly key: string;
  readonly quota: string;
  readonly entry: string;
  readonly needed: number;
  readonly free: number;
  readonly total: number;
}

/**
 * Returns what a copy of `pod` needs from the ResourceQuotas of its namespace.
 * Input: `promised` lists Pods that other workloads will create. They count as if they existed.
 * If each copy replaces a Pod like `replaced`, it needs only what it uses beyond that Pod.
 * Source: Kubernetes `pkg/quota/v1/evaluator/core/pods.go`.
 */
export function quotaCharges(
  quotas: readonly ResourceQuota[],
  pod: Pod,
  promised: readonly Pod[],
  replaced?: Pod,
): readonly QuotaCharge[] {
  return quotas
    .filter((quota) => covers(quota, pod))
    .flatMap((quota) => {
      const { name, namespace } = quota.metadata;
      const { hard = {}, used = {} } = quota.status ?? {};
      const others = promised.filter((other) => covers(quota, other));
      return Object.entries(hard).flatMap(([entry, limit]) => {
        const freed = replaced && covers(quota, replaced) ? usageOf(replaced, entry) : 0;
        const needed = usageOf(pod, entry) - freed;
        if (needed <= 0) return [];
        const taken = others.reduce((sum, other) => sum + usageOf(other, entry), 0);
        const total = amountIn(entry, limit);
        const free = total - amountIn(entry, used[entry] ?? '0') - taken;
        return [{ key: `${namespace}/${name}/${entry}`, quota: name, entry, needed, free, total }];
      });
    });
}

/** Converts to Mezzo's name and unit: `requests.cpu` and `2` give `{ cpus: 2000 }`. */
const parseEntry = (entry: string, text: string): Resources =>
  resourcesFromKube({ [entry.replace(/^(requests|limits)\./, '')]: text });

const amountIn = (entry: string, text: string): number =>
  Object.values(parseEntry(entry, text))[0] ?? 0;

function usageOf({ spec }: Pod, entry: string): number {
  if (entry === 'pods' || entry === 'count/pods') return amountIn(entry, '1');
  const [name = ''] = Object.keys(parseEntry(entry, '1'));
  // Kubernetes counts an extended resource only in an entry named `requests.<resource>`.
  if (entry.includes('/') && !entry.startsWith('requests.')) return 0;
  return amountOf(entry.startsWith('limits.') ? limitsOf(spec) : requestsAsked(spec), name);
}

/** Kubernetes sums limits like requests, and `requestsAsked` takes the limits of a Pod without requests. */
function limitsOf(spec: Pod['spec']): Resources {
  const onlyLimits = (container: Container): Container => ({
    ...container,
    resources: { limits: container.resources?.limits ?? {} },
  });
  const podLimits = spec.resources?.limits ?? {};
  return requestsAsked({
    ...spec,
    containers: spec.containers.map(onlyLimits),
    initContainers: (spec.initContainers ?? []).map(onlyLimits),
    resources: { requests: podLimits },
  });
}

function hasPriorityClass({ spec: { priorityClassName = '' } }: Pod, scope: Scope): boolean {
  const isListed = scope.values?.includes(priorityClassName) ?? priorityClassName !== '';
  return scope.operator === 'In' || scope.operator === 'Exists' ? isListed : !isListed;
}

/**
 * The ResourceQuota scopes that Mezzo can evaluate. This file ignores a ResourceQuota with any
 * other scope. The dry run in `gatherAdmission` still checks that quota, but only for one Pod.
 */
const SCOPES: { readonly [name: string]: (pod: Pod, scope: Scope) => boolean } = {
  Terminating: ({ spec }) => spec.activeDeadlineSeconds !== undefined,
  NotTerminating: ({ spec }) => spec.activeDeadlineSeconds === undefined,
  BestEffort: ({ spec }) => isBestEffort(spec),
  NotBestEffort: ({ spec }) => !isBestEffort(spec),
  PriorityClass: hasPriorityClass,
};

function covers({ spec: { scopes = [], scopeSelector } = {} }: ResourceQuota, pod: Pod): boolean {
  return [
    ...scopes.map((scopeName) => ({ scopeName, operator: 'Exists' })),
    ...(scopeSelector?.matchExpressions ?? []),
  ].every((scope) => SCOPES[scope.scopeName]?.(pod, scope) === true);
}
