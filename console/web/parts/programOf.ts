import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';

/** What a job or task runs, and where it listens. */
export interface Program {
  readonly images: readonly string[];
  readonly ports: readonly string[];
  readonly addresses: readonly string[];
}

interface Container {
  readonly image?: string | undefined;
  readonly ports?: readonly Port[] | undefined;
}
interface Port {
  readonly name?: string;
  readonly containerPort: number;
  readonly hostPort?: number;
  readonly protocol?: string;
}

function portText({ name, containerPort, hostPort, protocol = 'TCP' }: Port): string {
  const port = protocol === 'TCP' ? containerPort : `${containerPort}/${protocol}`;
  return `${name ?? ''} ${port}${hostPort ? ` (${hostPort} on the node)` : ''}`.trim();
}

/** The API server does not validate a `podTemplate`, so its lists may hold anything. */
const listOf = <T>(list: readonly (T | undefined)[] | undefined): readonly T[] =>
  Array.isArray(list) ? list.filter(Boolean) : [];

const ofContainers = (containers: readonly Container[]) => ({
  images: [...new Set(containers.flatMap(({ image }) => image ?? []))],
  ports: containers.flatMap(({ ports }) => listOf(ports)).map(portText),
});

export function programOfPod({ metadata, spec, status }: Pod): Program {
  const { hostname, subdomain } = spec;
  const { phase, podIP, podIPs = podIP === undefined ? [] : [{ ip: podIP }] } = status ?? {};
  const names = hostname && subdomain ? [`${hostname}.${subdomain}.${metadata.namespace}.svc`] : [];
  // The address of an ended Pod may already belong to another one.
  const addresses = phase === 'Running' ? [...podIPs.map(({ ip }) => ip), ...names] : [];
  return { ...ofContainers(spec.containers), addresses };
}

type Templates = Pick<ServiceJobObject['spec'], 'template' | 'podTemplate'>;

export function programOfJob({ template, podTemplate }: Templates): Program {
  const pod = podTemplate as { readonly spec?: { readonly containers?: Container[] } } | undefined;
  return { ...ofContainers(listOf<Container>(pod?.spec?.containers ?? [template])), addresses: [] };
}

export interface Service {
  readonly metadata: Pod['metadata'];
  readonly spec?: {
    readonly ports?: readonly { readonly port: number; readonly nodePort?: number }[];
  };
  readonly status?: {
    readonly loadBalancer?: {
      readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[];
    };
  };
}

export function addressesOf({ metadata, spec, status }: Service): readonly string[] {
  const outside = (status?.loadBalancer?.ingress ?? []).flatMap(
    ({ ip, hostname }) => hostname ?? ip ?? [],
  );
  const hosts = [`${metadata.name}.${metadata.namespace}.svc`, ...outside];
  return (spec?.ports ?? []).flatMap(({ port, nodePort }) => [
    ...hosts.map((host) => (host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`)),
    ...(nodePort === undefined ? [] : [`${nodePort} on every node`]),
  ]);
}
