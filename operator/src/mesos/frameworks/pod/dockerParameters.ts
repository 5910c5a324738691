import { ownValue } from '../../../../../common/model/ownKeys.ts';
import type { Privilege } from '../../../../../common/model/privileges.ts';
import { ok, refuse } from '../../../../../common/model/result.ts';
import type { EnvVar, Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { DockerParameter } from '../../../../../common/schema/mesos/container.ts';
import { literal } from '../../../tasks/literal.ts';
import { DNS_LABEL, type PodContext, type Translated } from './podContext.ts';
import { capabilityFault, privilegeFault } from './privileges.ts';

/** The effects of a DockerInfo's parameters on a Pod. */
export interface ParameterEffects {
  readonly env: readonly EnvVar[];
  readonly workingDir?: string;
  readonly entrypoint?: string;
  readonly runAsUser?: number;
  readonly readOnlyRootFilesystem?: true;
  readonly addCapabilities: readonly string[];
  readonly pod: Pick<Pod['spec'], 'hostname' | 'dnsConfig' | 'hostAliases'>;
}

type Effect = Partial<ParameterEffects>;
/**
 * Translates the value of one parameter. On error, returns a message that explains why the value is
 * invalid.
 */
type Reader = (value: string) => Translated<Effect>;

/** `docker run` flags that are translated. All other flags are refused. */
const READERS: { readonly [key: string]: Reader } = {
  env: (value) => {
    const [name = '', ...rest] = value.split('=');
    return name === '' || rest.length === 0
      ? refuse('must be NAME=value')
      : ok({ env: [{ name, value: literal(rest.join('=')) }] });
  },
  workdir: (value) =>
    value.startsWith('/') ? ok({ workingDir: value }) : refuse('must be an absolute path'),
  entrypoint: (value) =>
    value === '' ? refuse('must not be empty') : ok({ entrypoint: literal(value) }),
  user: (value) => {
    const uid = Number(value.split(':')[0]);
    return Number.isInteger(uid) && uid > 0 && uid < 2 ** 31
      ? ok({ runAsUser: uid })
      : refuse('must be a numeric user id other than 0');
  },
  hostname: (value) =>
    DNS_LABEL.test(value) ? ok({ pod: { hostname: value } }) : refuse('must be a DNS label'),
  'read-only': (value) =>
    value === 'false' ? ok({}) : ok({ readOnlyRootFilesystem: true as const }),
  dns: (value) => ok({ pod: { dnsConfig: { nameservers: [value] } } }),
  'dns-search': (value) => ok({ pod: { dnsConfig: { searches: [value] } } }),
  'dns-option': (value) => {
    const [name = '', option] = value.split(':');
    const dnsOption = option === undefined ? { name } : { name, value: option };
    return ok({ pod: { dnsConfig: { options: [dnsOption] } } });
  },
  'add-host': (value) => {
    const [host = '', ...address] = value.split(':');
    return host === '' || address.length === 0
      ? refuse('must be host:address')
      : ok({ pod: { hostAliases: [{ ip: address.join(':'), hostnames: [host] }] } });
  },
  // Marathon labels every Docker container with its task's id. The task cannot see such a label.
  label: () => ok({}),
  // All capabilities are dropped anyway.
  'cap-drop': () => ok({}),
  'cap-add': (value) => ok({ addCapabilities: [value.toUpperCase().replace(/^CAP_/, '')] }),
};

const ALIASES: { readonly [key: string]: string } = {
  e: 'env',
  w: 'workdir',
  u: 'user',
  h: 'hostname',
  l: 'label',
  'dns-opt': 'dns-option',
};

/** Flags that give access to the node, each with the privilege to name in the error message. */
const PRIVILEGED_FLAGS: { readonly [key: string]: Privilege } = {
  privileged: 'privileged',
  device: 'privileged',
  'security-opt': 'privileged',
  pid: 'privileged',
  ipc: 'privileged',
  userns: 'privileged',
  volume: 'host-path',
  v: 'host-path',
  mount: 'host-path',
  'volumes-from': 'host-path',
};

/** Maps unsupported flags to the Mesos field with the same effect. */
const MESOS_EQUIVALENTS: { readonly [key: string]: string } = {
  volume: 'container.volumes',
  v: 'container.volumes',
  net: 'container.docker.network',
  network: 'container.docker.network',
  publish: 'container.docker.port_mappings',
  p: 'container.docker.port_mappings',
  privileged: 'container.docker.privileged',
  memory: 'limits',
  m: 'limits',
  cpus: 'limits',
};

export function parameterEffects(
  parameters: readonly DockerParameter[],
  context: PodContext,
): Translated<ParameterEffects> {
  const effects: Effect[] = [];
  for (const [index, { key, value = '' }] of parameters.entries()) {
    const field = `container.docker.parameters[${index}]`;
    const name = ownValue(ALIASES, key) ?? key;
    const reader = ownValue(READERS, name);
    if (reader === undefined) return refuse(refusalOf(key, field, context));
    const effect = reader(value);
    if (!effect.ok) return refuse(`${field}.value: '${key}' ${effect.refusal}`);
    const missing = (effect.value.addCapabilities ?? [])
      .map((capability) => capabilityFault(capability, context, field))
      .find((fault) => fault !== undefined);
    if (missing !== undefined) return refuse(missing);
    effects.push(effect.value);
  }
  return ok(merged(effects));
}

function refusalOf(key: string, field: string, { place }: PodContext): string {
  const instead = Object.hasOwn(MESOS_EQUIVALENTS, key) ? `; use ${MESOS_EQUIVALENTS[key]}` : '';
  const privilege = ownValue(PRIVILEGED_FLAGS, key);
  if (privilege !== undefined) {
    const fault = privilegeFault(undefined, privilege, place.namespace, `${field}.key '${key}'`);
    return `${fault ?? ''}${instead}`;
  }
  return `${field}.key: '${key}' is not supported${instead}`;
}

/** Lists are joined. Of any other setting, the last one applies. */
function merged(effects: readonly Effect[]): ParameterEffects {
  const pods = effects.flatMap(({ pod }) => pod ?? []);
  const dns = pods.flatMap(({ dnsConfig }) => dnsConfig ?? []);
  const nameservers = dns.flatMap((config) => config.nameservers ?? []);
  const searches = dns.flatMap((config) => config.searches ?? []);
  const options = dns.flatMap((config) => config.options ?? []);
  const hostAliases = pods.flatMap((pod) => pod.hostAliases ?? []);
  return {
    ...(Object.assign({}, ...effects) as Effect),
    env: effects.flatMap(({ env }) => env ?? []),
    addCapabilities: effects.flatMap(({ addCapabilities }) => addCapabilities ?? []),
    pod: {
      ...(Object.assign({}, ...pods) as ParameterEffects['pod']),
      ...(dns.length === 0 ? {} : { dnsConfig: { nameservers, searches, options } }),
      ...(hostAliases.length === 0 ? {} : { hostAliases }),
    },
  };
}
