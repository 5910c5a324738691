import type { OperatorSettings } from '../../../common/schema/changePreview.ts';
import type { Container } from '../../../common/schema/kubeObjects.ts';
import type { Cluster } from '../cluster.ts';
import type { KubeObject } from '../objects.ts';

/** Address of the leading operator. */
export type OperatorPlace =
  /** A process on this machine, which accepts calls without credentials. */
  | { readonly kind: 'here'; readonly url: string }
  | {
      readonly kind: 'pod';
      readonly pod: string;
      readonly port: number;
      readonly scheme: 'http' | 'https';
      /** Audience that the operator requires in tokens. */
      readonly audience: string;
      /** The operator's service account, which may list every object that the operator serves. */
      readonly account: string | undefined;
    };

interface LeaseObject extends KubeObject {
  readonly spec?: { readonly holderIdentity?: string };
}

export interface OperatorPod extends KubeObject {
  readonly spec: {
    readonly serviceAccountName?: string;
    readonly containers: readonly Pick<Container, 'name' | 'args' | 'env' | 'ports'>[];
  };
}

const LEASE = 'leases.coordination.k8s.io/mezzo-operator';
const ADDRESS = 'mezzo.dev/leader-address';
const ON_THIS_MACHINE = /^(127\.[0-9.]+|localhost|\[::1\]):/;

/** Locates the leader. `cluster` must be scoped to the namespace where Mezzo is installed. */
export async function findOperator(cluster: Cluster): Promise<OperatorPlace> {
  const leader = await findLeader(cluster);
  return typeof leader === 'string' ? { kind: 'here', url: leader } : placeIn(leader);
}

/** Returns the leader's Pod, or its URL if it runs on this machine. */
export async function findLeader(cluster: Cluster): Promise<OperatorPod | string> {
  const [lease] = await cluster.find<LeaseObject>(LEASE);
  const holder = lease?.spec?.holderIdentity ?? '';
  if (lease !== undefined && holder === '')
    throw new Error(
      'no operator leads at the moment; try again, and if that lasts, run mezzo doctor',
    );
  if (holder === '')
    throw new Error(
      `no operator leader found in namespace ${await cluster.namespace()}; use --operator-namespace to select another namespace`,
    );
  const address = lease?.metadata.annotations?.[ADDRESS] ?? '';
  if (ON_THIS_MACHINE.test(address)) return `http://${address}`;
  const name = podOf(holder);
  const [pod] = await cluster.find<OperatorPod>(`pods/${name}`);
  if (pod === undefined) throw new Error(`the operator ${name} has just ended; try again`);
  return pod;
}

const containerIn = ({ containers }: OperatorPod['spec']) =>
  containers.find(({ name }) => name === 'operator') ?? containers[0];

/** Returns what the operator in this Pod was started with. No value of a Secret is read. */
export function settingsIn({ metadata, spec }: OperatorPod): OperatorSettings {
  const { args = [], env = [] } = containerIn(spec) ?? {};
  const given = env.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value]]));
  const variables = { ...Object.fromEntries(given), POD_NAMESPACE: metadata.namespace };
  return {
    args: args.map((arg) => arg.replace(/\$\((\w+)\)/g, (all, name) => variables[name] ?? all)),
    variables,
    version: metadata.labels?.['app.kubernetes.io/version'],
  };
}

/**
 * Extracts the Pod name from an operator's identity, which has the form `<pod>_<random suffix>`.
 */
const podOf = (identity: string): string => identity.slice(0, identity.lastIndexOf('_'));

/** Address of the operator in this Pod, from its flags. */
export function placeIn({ metadata, spec }: OperatorPod): OperatorPlace {
  const { args = [], ports = [] } = containerIn(spec) ?? {};
  const portNamed = (wanted: string) => ports.find(({ name }) => name === wanted)?.containerPort;
  const secure = portNamed('https');
  return {
    kind: 'pod',
    pod: metadata.name,
    port: secure ?? portNamed('http') ?? 8080,
    scheme: secure === undefined && valueOf(args, '--tls-dir') === undefined ? 'http' : 'https',
    audience: valueOf(args, '--audience') ?? 'mezzo',
    account: spec.serviceAccountName,
  };
}

/**
 * Returns the value of a flag written as `--flag value` or `--flag=value`. If the flag is repeated,
 * the last value wins.
 */
function valueOf(args: readonly string[], flag: string): string | undefined {
  const at = args.findLastIndex((arg) => arg === flag || arg.startsWith(`${flag}=`));
  const found = args[at];
  return found === flag ? args[at + 1] : found?.slice(flag.length + 1);
}
