import type { Fields } from './fields.ts';
import type { Findings } from './types.ts';
import { FIRST_DYNAMIC_PORT, type Port, portsOf, portVariables } from './values.ts';

interface WantedPort {
  readonly name?: string | undefined;
  /** The port number; 0 means that Marathon assigned it dynamically. */
  readonly number: number;
}

/**
 * Returns the ports of an app, and the variables in which its program finds them.
 * Source: Marathon, `AppNormalization` and `EnvironmentHelper.portsEnv`.
 */
export function marathonPorts(
  app: Fields,
  findings: Findings,
): { readonly ports: readonly Port[]; readonly variables: { readonly [name: string]: string } } {
  const program = JSON.stringify(
    ['cmd', 'args', 'env', 'healthChecks'].map((name) => app.peek(name)),
  );
  const read = new Set([...program.matchAll(/\$\{?(PORT\w*)/g)].map(([, name]) => name));
  const usesVariables = read.size > 0 || isOnHostNetwork(app);
  const wanted =
    wantedPorts(app, findings) ?? (usesVariables ? [{ number: FIRST_DYNAMIC_PORT }] : []);
  const ports = portsOf(wanted, findings);
  if (!usesVariables && wanted.every(({ number }) => number !== 0)) return { ports, variables: {} };
  const numbers = ports.map(({ containerPort }) => String(containerPort));
  const byName = numbers.flatMap((number, index) => {
    const name = wanted[index]?.name;
    return name ? [[`PORT_${name.toUpperCase()}`, number] as const] : [];
  });
  const rare = [
    ['PORTS', numbers.join(',')] as const,
    ...numbers.map((number) => [`PORT_${number}`, number] as const),
  ].filter(([name]) => read.has(name));
  return {
    ports,
    variables: { ...portVariables(ports), ...Object.fromEntries([...byName, ...rare]) },
  };
}

function isOnHostNetwork(app: Fields): boolean {
  const container = app.at('container');
  const docker = container.at('docker');
  const modes = [
    docker.text('network'),
    ...app.objects('networks').map((network) => network.text('mode')),
  ];
  const hasOwnAddress =
    app.has('ipAddress') || container.has('portMappings') || docker.has('portMappings');
  return !hasOwnAddress && modes.every((mode = 'host') => mode.toLowerCase() === 'host');
}

/** Returns undefined if the app has no list of ports. Marathon then gave it one port. */
function wantedPorts(app: Fields, findings: Findings): readonly WantedPort[] | undefined {
  const container = app.at('container');
  const mappings = [container, container.at('docker')].flatMap((part) =>
    part.objects('portMappings'),
  );
  const key = mappings.length > 0 ? 'containerPort' : 'port';
  const wanted = mappings.length > 0 ? mappings : app.objects('portDefinitions');
  for (const definition of wanted) {
    if (definition.has('hostPort'))
      findings.note(`host port ${definition.text('hostPort')}: each task has its own IP address`);
    if (definition.has('servicePort'))
      findings.note(
        `service port ${definition.text('servicePort')}: with spec.discovery callers use the name of the job and the port of the container`,
      );
    if (definition.text('protocol')?.includes('udp') === true)
      findings.note('UDP: health checks and discovery support only TCP');
  }
  if (wanted.length > 0)
    return wanted.map((definition) => ({
      name: definition.text('name'),
      number: definition.number(key) ?? 0,
    }));
  const isListed = ['ports', 'portDefinitions'].some((name) => Array.isArray(app.peek(name)));
  return isListed ? app.numbers('ports').map((number) => ({ number })) : undefined;
}
