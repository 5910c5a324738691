import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import type { RevisionSpec } from '../../workloads/revisionSpec.ts';

const DIGEST = /@sha256:[0-9a-f]{64}$/;

/**
 * Returns a template's images with the digests that the given Pod runs: `app:latest@sha256:…`.
 * Omits images that cannot be pulled by digest: those loaded directly onto the node or pulled from
 * another registry.
 */
export function ranImages(spec: RevisionSpec, { spec: pod, status }: Pod): readonly string[] {
  const { containers, initContainers = [] } = podTemplateOf(spec).spec;
  const running = [...(pod.initContainers ?? []), ...pod.containers];
  const statuses = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const found = [...initContainers, ...containers].flatMap(({ name, image }) => {
    const started = running.find((container) => container.name === name)?.image ?? '';
    if (DIGEST.test(image)) return [];
    if (started.startsWith(`${image}@`)) return [started];
    const id =
      statuses
        .find((containerStatus) => containerStatus.name === name)
        ?.imageID?.replace(/^.*:\/\//, '') ?? '';
    const digest = DIGEST.exec(id)?.[0];
    const isOfImage = started === image && repositoryOf(id) === repositoryOf(image);
    return digest === undefined || !isOfImage ? [] : [`${image}${digest}`];
  });
  return [...new Set(found)];
}

/**
 * Returns the full repository name as container runtimes use it: `busybox:1.36` gives
 * `docker.io/library/busybox`.
 */
function repositoryOf(image: string): string {
  const name = image.replace(/@.*$/, '').replace(/:[^/:]*$/, '');
  const [host = '', ...path] = name.split('/');
  if (path.length === 0) return `docker.io/library/${name}`;
  return /[.:]|^localhost$/.test(host) ? name : `docker.io/${name}`;
}

interface ImageFields {
  readonly image?: string | null | undefined;
  readonly imagePullPolicy?: unknown;
}

/**
 * Returns the template with its images pinned to the digests that its instances ran, even if the
 * tags have moved since.
 */
export function withPinnedImages<T extends RevisionSpec>(spec: T, ran: readonly string[] = []): T {
  if (ran.length === 0) return spec;
  const { template, podTemplate } = spec;
  const fixed = <C extends ImageFields>(container: C): C => {
    const image = ran.find((pinned) => pinned.replace(DIGEST, '') === container.image);
    if (image === undefined || container.imagePullPolicy === 'Never') return container;
    // The image of a digest never changes, so a node that has it need not pull it again.
    return { ...container, imagePullPolicy: 'IfNotPresent', image };
  };
  if (podTemplate === undefined)
    return template === undefined ? spec : { ...spec, template: fixed(template) };
  const { containers, initContainers } = podTemplate.spec;
  return {
    ...spec,
    podTemplate: {
      ...podTemplate,
      spec: {
        ...podTemplate.spec,
        containers: containers.map(fixed),
        ...(initContainers ? { initContainers: initContainers.map(fixed) } : {}),
      },
    },
  };
}

/** Images with no tag or the tag `latest`, which may point to a different image later. */
export const looseImages = (spec: RevisionSpec): readonly string[] =>
  podTemplateOf(spec).spec.containers.flatMap(({ image }) =>
    /(^|\/)[^/:@]+(:latest)?$/.test(image) ? [image] : [],
  );
