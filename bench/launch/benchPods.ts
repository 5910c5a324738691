import type { Agent } from 'node:https';
import { type ApiAccess, apiCall } from '../../local-cluster/apiProbe.ts';

export interface PodObject {
  readonly metadata: {
    readonly name: string;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly [field: string]: unknown;
  };
  readonly spec: { readonly nodeName?: string; readonly [field: string]: unknown };
}

interface PodPage {
  readonly metadata: { readonly continue?: string; readonly remainingItemCount?: number };
  readonly items: readonly PodObject[];
}

/**
 * API access with keep-alive connections. A TLS handshake per request would cost more than the
 * request.
 */
export interface ApiConnection {
  readonly access: ApiAccess;
  readonly agent: Agent;
}

export const podPath = (namespace: string): string => `/api/v1/namespaces/${namespace}/pods`;

async function page({ access, agent }: ApiConnection, path: string): Promise<PodPage> {
  const answer = await apiCall(access, { path, agent });
  if (answer.status !== 200) throw new Error(`GET ${path} answered ${answer.status}`);
  return JSON.parse(answer.body) as PodPage;
}

/** Counts the Pods of a namespace by requesting a page of size one. */
export async function countOf(asking: ApiConnection, namespace: string): Promise<number> {
  const { metadata, items } = await page(asking, `${podPath(namespace)}?limit=1`);
  return items.length + (metadata.remainingItemCount ?? 0);
}

interface Selectors {
  readonly fieldSelector?: string;
}

/** Returns the name of an unscheduled Pod in the namespace, if any. */
export const firstUnscheduled = (
  asking: ApiConnection,
  namespace: string,
): Promise<string | undefined> => firstOf(asking, namespace, { fieldSelector: 'spec.nodeName=' });

/** Returns the name of a pending Pod in the namespace, if any. */
export const firstPending = (
  asking: ApiConnection,
  namespace: string,
): Promise<string | undefined> =>
  firstOf(asking, namespace, { fieldSelector: 'status.phase=Pending' });

/** The name of the first Pod that the selectors find. */
const firstOf = async (
  asking: ApiConnection,
  namespace: string,
  which: Selectors = {},
): Promise<string | undefined> => (await firstPod(asking, namespace, which))?.metadata.name;

export async function firstPod(
  asking: ApiConnection,
  namespace: string,
  which: Selectors = {},
): Promise<PodObject | undefined> {
  const query = new URLSearchParams({ ...which, limit: '1' });
  const { items } = await page(asking, `${podPath(namespace)}?${query.toString()}`);
  return items[0];
}

export async function podsOf(
  asking: ApiConnection,
  namespace: string,
): Promise<readonly PodObject[]> {
  const pods: PodObject[] = [];
  let from: string | undefined = '';
  while (from !== undefined) {
    const next: PodPage = await page(asking, `${podPath(namespace)}?limit=500${from}`);
    pods.push(...next.items);
    const token = next.metadata.continue ?? '';
    from = token === '' ? undefined : `&continue=${encodeURIComponent(token)}`;
  }
  return pods;
}

/** Renames Mezzo's keys. A Pod keeps its size, but neither operator nor policies take it for a task. */
export const withOtherKeys = <T>(value: T): T =>
  JSON.parse(JSON.stringify(value).replaceAll('mezzo.dev/', 'bench.dev/')) as T;

/**
 * Copies a Pod to another namespace, without its owner. If `isPlaced` is false, the copy has no
 * node, so kube-scheduler picks a node.
 */
export function copyOf(pod: PodObject, namespace: string, isPlaced: boolean): object {
  const { name, labels, annotations, finalizers } = pod.metadata;
  const { nodeName, ...spec } = pod.spec;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace, labels, annotations, finalizers },
    spec: isPlaced ? { ...spec, nodeName } : spec,
  };
}
