import { type FetchItem, fetchItemOf, MAX_URIS } from '../../../../../common/model/fetchItem.ts';
import { ok, refuse } from '../../../../../common/model/result.ts';
import type { Container, ResourceRequirements } from '../../../../../common/schema/kubeObjects.ts';
import type { TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import { fetcherContainer, fetcherProgram } from '../../../tasks/fetcherContainer.ts';
import type { PodContext, Translated } from './podContext.ts';

interface FetcherPlace {
  readonly container: string;
  readonly sandbox: string;
  /** The resources of the task's container. */
  readonly resources: ResourceRequirements;
}

const MESOS_FIELDS = { uri: '.value', outputFile: '.output_file', extract: '' } as const;

/**
 * Returns the init container that downloads a task's URIs into the sandbox; undefined if the task
 * has no URIs.
 */
export function fetcherOf(
  info: TaskInfo,
  context: PodContext,
  place: FetcherPlace,
): Translated<Container | undefined> {
  const uris = info.command?.uris ?? [];
  if (uris.length === 0) return ok(undefined);
  const { fetcher } = context;
  if (fetcher === undefined)
    return refuse(
      'command.uris: fetching is not configured; start the operator with a fetcher image',
    );
  if (uris.length > MAX_URIS) return refuse(`command.uris: more than ${MAX_URIS}`);
  const items: FetchItem[] = [];
  for (const [index, { value: uri, output_file, extract, executable }] of uris.entries()) {
    const outputFile = output_file || undefined;
    const item = fetchItemOf({ uri, outputFile, extract, executable }, fetcher.allowedHosts);
    if (!item.ok)
      return refuse(
        `command.uris[${index}]${MESOS_FIELDS[item.refusal.field]}: ${item.refusal.message}`,
      );
    items.push(item.value);
  }
  const container = fetcherContainer(place.container, place.sandbox, place.resources);
  return ok({ ...container, ...fetcherProgram(items, fetcher) });
}
