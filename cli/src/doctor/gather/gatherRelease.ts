import { X509Certificate } from 'node:crypto';
import { LEASES } from '../../../../common/schema/kubeKinds.ts';
import type { Container } from '../../../../common/schema/kubeObjects.ts';
import {
  accountIn,
  OF_OPERATORS,
  type OperatorFlowSchema,
} from '../../../../common/schema/operatorSign.ts';
import type { KubeObject } from '../../objects.ts';
import type { Facts, Metadata, Part, Policy, Release } from '../facts.ts';
import type { Subject } from '../rbac.ts';
import { type Contents, contentsOf } from '../releaseContents.ts';
import { kindOf, type List } from './lister.ts';

const COMPONENT = 'app.kubernetes.io/component';
const INSTANCE = 'app.kubernetes.io/instance';
const ADMISSION = 'admissionregistration.k8s.io';
/** How far this machine's clock may be ahead of the operator's. */
const CLOCK_SKEW_MS = 30_000;

/** `commonLabels` can replace the first label, and the alias of a subchart the second. */
const isOfChart = ({ metadata: { labels = {} } }: KubeObject): boolean =>
  labels['app.kubernetes.io/part-of'] === 'mezzo' ||
  labels['helm.sh/chart']?.startsWith('mezzo-') === true;

const ownedBy =
  ({ name }: Release) =>
  <T extends KubeObject>(object: T): T | undefined =>
    isOfChart(object) && (name === undefined || object.metadata.labels?.[INSTANCE] === name)
      ? object
      : undefined;

/** A FlowSchema or a ClusterRoleBinding. */
interface WithAccount extends KubeObject, OperatorFlowSchema {
  readonly subjects?: readonly Subject[];
}

/** An object that shows that a release is installed. */
export interface Sign {
  readonly release: Release;
  readonly metadata: Metadata;
}

function signOf(object: WithAccount): Sign | undefined {
  const { metadata, subjects } = object;
  const { name: account, namespace } = subjects?.[0] ?? accountIn(object) ?? {};
  return isOfChart(object) && namespace
    ? { release: { namespace, name: metadata.labels?.[INSTANCE], account }, metadata }
    : undefined;
}

/** Finds releases by objects that outlive their namespace, and that tenants cannot forge. */
export async function gatherSigns(list: List): Promise<readonly Sign[]> {
  const kinds = [
    kindOf('rbac.authorization.k8s.io', 'clusterrolebindings'),
    kindOf('flowcontrol.apiserver.k8s.io', 'flowschemas'),
  ];
  const found = await Promise.all(kinds.map((kind) => list(kind, OF_OPERATORS, signOf)));
  return found.flat();
}

const keyOf = ({ namespace, name }: Release): string => `${namespace}/${name}`;

export const releasesOf = (signs: readonly Sign[]): readonly Release[] => [
  ...new Map(signs.map(({ release }) => [keyOf(release), release])).values(),
];

export const listedBy = (release: Release, signs: readonly Sign[]): Facts['listed'] => ({
  contents: contentsOf(
    signs.flatMap((sign) => (keyOf(sign.release) === keyOf(release) ? sign.metadata : [])),
  ),
});

interface Lease extends KubeObject {
  readonly spec?: {
    readonly holderIdentity?: string;
    readonly renewTime?: string;
    readonly leaseDurationSeconds?: number;
  };
}

export const gatherLeaders = (list: List, nowMs: number): Promise<readonly string[]> =>
  list(
    LEASES,
    { fieldSelector: 'metadata.name=mezzo-operator' },
    ({ metadata, spec = {} }: Lease) => {
      const endMs = Date.parse(spec.renewTime ?? '') + (spec.leaseDurationSeconds ?? 0) * 1000;
      return spec.holderIdentity && nowMs < endMs + CLOCK_SKEW_MS ? metadata.namespace : undefined;
    },
  );

interface Controller extends KubeObject {
  readonly spec: {
    readonly replicas?: number;
    readonly template: {
      readonly spec: { readonly containers: readonly Pick<Container, 'args' | 'ports'>[] };
    };
  };
  readonly status?: {
    readonly replicas?: number;
    readonly readyReplicas?: number;
    readonly numberReady?: number;
    readonly desiredNumberScheduled?: number;
  };
}

export async function gatherParts(list: List, release: Release): Promise<readonly Part[]> {
  const read = async (kind: string): Promise<readonly Part[]> => {
    const found = await list<Controller>(
      kindOf('apps', `${kind}s`),
      { namespace: release.namespace },
      ownedBy(release),
    );
    return found.map(({ metadata, spec, status = {} }) => ({
      component: metadata.labels?.[COMPONENT] ?? '',
      reference: `${kind}/${metadata.name}`,
      wanted: spec.replicas ?? status.desiredNumberScheduled ?? 0,
      ready: status.readyReplicas ?? status.numberReady ?? 0,
      existing: status.replicas,
      flags: (spec.template.spec.containers[0]?.args ?? []).flatMap(
        (arg) => /^--[\w-]+/.exec(arg)?.[0] ?? [],
      ),
      ports: (spec.template.spec.containers[0]?.ports ?? []).flatMap(({ name }) => name ?? []),
    }));
  };
  return (await Promise.all(['deployment', 'daemonset', 'statefulset'].map(read))).flat();
}

/** The chart gives a binding the name of its policy. */
export async function gatherPolicies(
  list: List,
  release: Release,
  { type = 'validating', version = 'v1' } = {},
): Promise<readonly Policy[]> {
  const read = (plural: string) =>
    list(
      kindOf(ADMISSION, `${type}admission${plural}`, version),
      {},
      (object: KubeObject) => ownedBy(release)(object)?.metadata.name,
    );
  const lists = await Promise.all(['policies', 'policybindings'].map(read));
  return Array.from(new Set(lists.flat()), (name) => ({
    name,
    isComplete: lists.every((names) => names.includes(name)),
  }));
}

interface Webhooks extends KubeObject {
  readonly webhooks?: readonly { readonly clientConfig: { readonly caBundle?: string } }[];
}

export async function gatherGates(
  list: List,
  release: Release,
  contents: Contents | undefined,
): Promise<Facts['gates']> {
  if (contents === undefined) throw new Error('no release of this version names its gate');
  const [configurations, ...policies] = await Promise.all([
    list<Webhooks>(kindOf(ADMISSION, 'mutatingwebhookconfigurations'), {}, ownedBy(release)),
    ...['v1', 'v1beta1'].map((version) =>
      gatherPolicies(list, release, { type: 'mutating', version }),
    ),
  ]);
  const webhooks = configurations.map(({ metadata: { name }, webhooks: [webhook] = [] }) => {
    const expiresMs = expiryOf(webhook?.clientConfig.caBundle);
    return { name, isComplete: expiresMs !== undefined, expiresMs };
  });
  return [...webhooks, ...policies.flat()].filter(({ name }) => name === contents.gate);
}

/** Returns when the last certificate of a bundle expires; undefined if it has no readable one. */
function expiryOf(caBundle = ''): number | undefined {
  const blocks =
    atob(caBundle).match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  const times = blocks.flatMap((pem) => {
    try {
      return Date.parse(new X509Certificate(pem).validTo);
    } catch {
      return [];
    }
  });
  return times.length === 0 ? undefined : Math.max(...times);
}
