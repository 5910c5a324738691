import type { KubeObject } from '../../common/ports/kubeApi.ts';
import type { Container, Pod, PodTemplateSpec, Probe } from '../../common/schema/kubeObjects.ts';
import { BUSYBOX_IMAGE } from '../../local-cluster/images/baseImages.ts';

// Runs third-party Deployments without their images. Each program is replaced by a stand-in that
// serves a page on the container's ports and exits immediately when asked to stop.

export interface Deployment extends KubeObject {
  readonly spec: { readonly selector?: object; readonly template: PodTemplateSpec };
}

type PodSpec = Pod['spec'];

/** A folder that any user may write to. */
const PAGES = 'stand-in';
const LITTLE = { requests: { cpu: '20m', memory: '16Mi' } };
const NOBODY = 65_534;

/**
 * Returns stand-ins for the Deployments in a manifest. Each stand-in serves a page that contains
 * its own name.
 */
export const standInsOf = (documents: readonly unknown[]): readonly Deployment[] =>
  documents.filter(isDeployment).map(({ metadata: { name }, spec }) => ({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: {
      selector: { matchLabels: spec.template.metadata?.labels },
      ...spec,
      template: { ...spec.template, spec: podOf(spec.template.spec, name) },
    },
  }));

const isDeployment = (document: unknown): document is Deployment =>
  (document as Partial<KubeObject> | null)?.kind === 'Deployment';

function podOf(pod: PodSpec, page: string): PodSpec {
  const { volumes = [], containers, initContainers = [] } = pod;
  return {
    ...pod,
    volumes: [
      // The host paths of the original cluster do not exist here.
      ...volumes.map((volume) =>
        volume.hostPath === undefined ? volume : { name: volume.name, emptyDir: {} },
      ),
      { name: PAGES, emptyDir: {} },
    ],
    containers: containers.map((container) => serving(container, pod, page)),
    initContainers: initContainers.map((container) =>
      container.restartPolicy === 'Always'
        ? serving(container, pod, page)
        : { ...withoutProgram(container, pod), command: ['true'] },
    ),
  };
}

function withoutProgram(container: Container, pod: PodSpec): Container {
  const {
    args: _args,
    workingDir: _folder,
    imagePullPolicy: _policy,
    lifecycle: _hooks,
    ...rest
  } = container;
  const contexts = [container.securityContext, pod.securityContext];
  // The stand-in image sets no user, so it would run as root.
  const needsUser =
    contexts.some((context) => context?.['runAsNonRoot'] === true) &&
    contexts.every((context) => context?.['runAsUser'] === undefined);
  return {
    ...rest,
    image: BUSYBOX_IMAGE,
    resources: LITTLE,
    ...(needsUser ? { securityContext: { ...rest.securityContext, runAsUser: NOBODY } } : {}),
  };
}

function serving(container: Container, pod: PodSpec, page: string): Container {
  const { name, ports = [], startupProbe, readinessProbe, livenessProbe } = container;
  const probes = [startupProbe, readinessProbe, livenessProbe].filter(
    (candidate) => candidate !== undefined,
  );
  const open = new Set([
    ...ports
      .filter(({ protocol = 'TCP' }) => protocol === 'TCP')
      .map((declared) => declared.containerPort),
    ...probes.flatMap((probe) => portOf(container, probe) ?? []),
  ]);
  const paths = new Set([
    '',
    ...probes.flatMap(({ httpGet }) => httpGet?.path.split('?')[0] ?? []),
  ]);
  const root = `/${PAGES}/${name}`;
  const script = [
    'trap exit TERM',
    ...[...paths].map(
      (path) => `mkdir -p '${root}${path}'; echo ${page} >'${root}${path}/index.html'`,
    ),
    ...[...open].map((port) => `httpd -p ${port} -h ${root}`),
    'while :; do sleep 3600 & wait; done',
  ];
  return {
    ...withoutProgram(container, pod),
    command: ['sh', '-c', script.join('\n')],
    volumeMounts: [...(container.volumeMounts ?? []), { name: PAGES, mountPath: `/${PAGES}` }],
    ...(startupProbe === undefined ? {} : { startupProbe: answered(startupProbe) }),
    ...(readinessProbe === undefined ? {} : { readinessProbe: answered(readinessProbe) }),
    ...(livenessProbe === undefined ? {} : { livenessProbe: answered(livenessProbe) }),
  };
}

/**
 * Returns the probe without the parts that depend on the original program's certificate or
 * commands.
 */
function answered({ httpGet, exec, ...probe }: Probe): Probe {
  if (httpGet !== undefined)
    return { ...probe, httpGet: { path: httpGet.path, port: httpGet.port } };
  return exec === undefined ? probe : { ...probe, exec: { command: ['true'] } };
}

function portOf({ ports = [] }: Container, { httpGet, tcpSocket }: Probe): number | undefined {
  const port = httpGet?.port ?? tcpSocket?.port;
  return typeof port === 'string' ? ports.find(({ name }) => name === port)?.containerPort : port;
}

/**
 * Returns the port that callers use, or undefined if an update would interrupt their calls. That
 * happens if there is no readiness probe, or if a volume claim may block the new Pod until the old
 * Pod has ended.
 */
export function doorOf({ spec }: Deployment): number | undefined {
  const { containers, volumes = [] } = spec.template.spec;
  if (volumes.some((volume) => volume.persistentVolumeClaim !== undefined)) return undefined;
  return containers.flatMap(
    (container) => (container.readinessProbe && portOf(container, container.readinessProbe)) ?? [],
  )[0];
}
