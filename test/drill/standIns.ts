import type { KubeObject } from '../../common/ports/kubeApi.ts';
import type { Container, Pod, PodTemplateSpec, Probe } from '../../common/schema/kubeObjects.ts';
import { BUSYBOX_IMAGE } from '../../local-cluster/images/baseImages.ts';

// Deployments of other projects, without their images: in place of each program there is one that serves a page wherever its
// container is asked, and ends at once when it is asked to.

export interface Deployment extends KubeObject {
  readonly spec: { readonly selector?: object; readonly template: PodTemplateSpec };
}

type PodSpec = Pod['spec'];

/** A folder that any user may write to. */
const PAGES = 'stand-in';
const LITTLE = { requests: { cpu: '20m', memory: '16Mi' } };
const NOBODY = 65_534;

/** The Deployments among the documents of a manifest. Their pages say their names. */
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
      // What the others have on their nodes is not here.
      ...volumes.map((one) =>
        one.hostPath === undefined ? one : { name: one.name, emptyDir: {} },
      ),
      { name: PAGES, emptyDir: {} },
    ],
    containers: containers.map((one) => serving(one, pod, page)),
    initContainers: initContainers.map((one) =>
      one.restartPolicy === 'Always'
        ? serving(one, pod, page)
        : { ...withoutProgram(one, pod), command: ['true'] },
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
  // The image has no user of its own, which is root.
  const needsUser =
    contexts.some((one) => one?.['runAsNonRoot'] === true) &&
    contexts.every((one) => one?.['runAsUser'] === undefined);
  return {
    ...rest,
    image: BUSYBOX_IMAGE,
    resources: LITTLE,
    ...(needsUser ? { securityContext: { ...rest.securityContext, runAsUser: NOBODY } } : {}),
  };
}

function serving(container: Container, pod: PodSpec, page: string): Container {
  const { name, ports = [], startupProbe, readinessProbe, livenessProbe } = container;
  const probes = [startupProbe, readinessProbe, livenessProbe].filter((one) => one !== undefined);
  const open = new Set([
    ...ports.filter(({ protocol = 'TCP' }) => protocol === 'TCP').map((one) => one.containerPort),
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

/** The probe, but for what takes the program itself: its certificate, or its own commands. */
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
 * The port for its callers. Undefined where it is not known when it is ready, and where a claim may keep its next Pod from
 * starting before the last has ended: their callers notice an update.
 */
export function doorOf({ spec }: Deployment): number | undefined {
  const { containers, volumes = [] } = spec.template.spec;
  if (volumes.some((one) => one.persistentVolumeClaim !== undefined)) return undefined;
  return containers.flatMap(
    (one) => (one.readinessProbe && portOf(one, one.readinessProbe)) ?? [],
  )[0];
}
