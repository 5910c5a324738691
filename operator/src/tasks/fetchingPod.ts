import {
  type FetchItem,
  fetchItemOf,
  SANDBOX,
  SANDBOX_VARIABLE,
  type WantedFile,
} from '../../../common/model/fetchItem.ts';
import { RUNNER_DIR, RUNNER_FILES } from '../../../common/model/processes/runnerLayout.ts';
import type { Container, PodTemplateSpec } from '../../../common/schema/kubeObjects.ts';
import { withOthers } from './buildTaskPod.ts';
import { type FetcherConfig, fetcherContainer, fetcherProgram } from './fetcherContainer.ts';

/** Name of the init container that downloads a job's files, and of the volume that it fills. */
export const FETCHER_NAME = 'mezzo-fetch';

interface Template {
  readonly fetch?: readonly WantedFile[] | undefined;
  readonly processes?: unknown;
}

/**
 * Adds the sandbox and the fetcher to a short template's Pod. The fetcher has no image yet, and keeps
 * its files in `args` until `completeFetcher` adds the settings of the installation.
 * Assumes: `templateFault` keeps a job with an invalid file from starting.
 */
export function withFetcher(
  pod: PodTemplateSpec,
  { fetch = [], processes }: Template,
): PodTemplateSpec {
  if (fetch.length === 0) return pod;
  const { volumes = [], initContainers = [], containers } = pod.spec;
  const args = fetch
    .map((file) => fetchItemOf(file))
    .flatMap((item) => (item.ok ? JSON.stringify(item.value) : []));
  const fetcher = fetcherContainer(FETCHER_NAME, FETCHER_NAME, containers[0]?.resources);
  const paths =
    processes === undefined ? [SANDBOX] : [SANDBOX, `${RUNNER_DIR}/${RUNNER_FILES.sandbox}`];
  const mounts = paths.map((mountPath) => ({ name: FETCHER_NAME, mountPath }));
  const spec = {
    ...pod.spec,
    volumes: [...volumes, { name: FETCHER_NAME, emptyDir: {} }],
    initContainers: [...initContainers, { ...fetcher, args }],
    containers: containers.map(({ env = [], volumeMounts = [], ...task }) => ({
      ...task,
      env: withOthers([{ name: SANDBOX_VARIABLE, value: SANDBOX }], env),
      volumeMounts: [...volumeMounts, ...mounts],
    })),
  };
  return { ...pod, spec };
}

export function completeFetcher(
  { args = [], ...fetcher }: Container,
  config: FetcherConfig,
): Container {
  try {
    const items = args.map((item) => JSON.parse(item) as FetchItem);
    return { ...fetcher, ...fetcherProgram(items, config) };
  } catch {
    // A podTemplate has a container of this name. It stays without an image, and is refused.
    return fetcher;
  }
}
