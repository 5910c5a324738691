import { type FetchItem, fetchItemOf } from '../../../../../common/model/fetchItem.ts';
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
/** The fetcher gets its list in one variable, and Linux starts no program with one of 128 KiB. */
const MAX_LIST_KIB = 127;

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
  const program = fetcherProgram(items, fetcher);
  if (new TextEncoder().encode(program.env?.[0]?.value).length > MAX_LIST_KIB * 1024)
    return refuse(
      `command.uris: the list of these ${uris.length} files takes more than ${MAX_LIST_KIB} KiB; put them into an archive or into the image`,
    );
  return ok({ ...fetcherContainer(place.container, place.sandbox, place.resources), ...program });
}
