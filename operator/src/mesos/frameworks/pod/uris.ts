import { ok, refuse } from '../../../../../common/model/result.ts';
import type { Container } from '../../../../../common/schema/kubeObjects.ts';
import type { CommandUri } from '../../../../../common/schema/mesos/command.ts';
import type { TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import { OWNS_NOTHING, RESTRICTED_CONTAINER } from '../../../tasks/buildTaskPod.ts';
import { literal } from '../../../tasks/literal.ts';
import type { FetcherConfig } from './podConfig.ts';
import { type PodContext, SANDBOX, type Translated } from './podContext.ts';

/** One file for the fetcher, passed as JSON in its environment. See `images/fetcher/`. */
interface FetchItem {
  readonly url: string;
  /** Path below the sandbox. */
  readonly output: string;
  readonly extract: boolean;
  readonly executable: boolean;
}

interface FetcherPlace {
  readonly container: string;
  readonly sandbox: string;
  /** True if the task runs on revocable resources. */
  readonly borrows: boolean;
}

const MAX_URIS = 64;
/**
 * Memory limit of the fetcher. It unpacks files as streams, so it stays far below this limit for
 * files of any size.
 */
const FETCHER_MEMORY = '256Mi';
/**
 * Archive formats that Mesos unpacks but the fetcher cannot, because the fetcher image has no tool
 * for them.
 */
const NOT_UNPACKED = /\.(tar\.bz2|tbz2|tar\.xz|txz)$/i;

/**
 * Returns the init container that downloads a task's URIs into the sandbox; undefined if the task
 * has no URIs.
 * Source of the rules for archives and file names: Mesos `docs/fetcher.md`.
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
  for (const [index, uri] of uris.entries()) {
    const item = itemOf(uri, `command.uris[${index}]`, fetcher);
    if (!item.ok) return item;
    items.push(item.value);
  }
  return ok(containerOf(items, fetcher, place));
}

function itemOf(uri: CommandUri, field: string, fetcher: FetcherConfig): Translated<FetchItem> {
  const url = URL.parse(uri.value);
  if (url === null)
    return refuse(
      `${field}.value: must be a URL; copying files of the agent's host is not supported`,
    );
  if (url.protocol !== 'http:' && url.protocol !== 'https:')
    return refuse(`${field}.value: '${url.protocol}' is not supported; use http or https`);
  if (fetcher.allowedHosts !== undefined && !fetcher.allowedHosts.includes(url.hostname))
    return refuse(`${field}.value: the host '${url.hostname}' is not allowed`);
  const output = uri.output_file ?? fileNameOf(url);
  const fault = pathFault(output);
  if (fault !== undefined) return refuse(`${field}.output_file: ${fault}`);
  const executable = uri.executable === true;
  const extract = !executable && uri.extract !== false;
  if (extract && NOT_UNPACKED.test(output))
    return refuse(
      `${field}: unpacking bzip2 and xz archives is not supported; set extract to false`,
    );
  return ok({ url: url.href, output, extract, executable });
}

/** Returns the last segment of the URL's path, which Mesos uses as the file name. */
function fileNameOf(url: URL): string {
  const last = url.pathname.split('/').at(-1) ?? '';
  try {
    return decodeURIComponent(last);
  } catch {
    return last;
  }
}

/** Returns why a relative path is invalid or escapes its folder; undefined if the path is valid. */
export function pathFault(path: string): string | undefined {
  if (path === '' || path.length > 1024) return 'is empty or longer than 1,024 characters';
  if (path.startsWith('/')) return `'${path}' must be relative to the sandbox`;
  if (path.split('/').some((part) => part === '..' || part === '.' || part === ''))
    return `'${path}' must not contain empty parts, '.' or '..'`;
  // oxlint-disable-next-line no-control-regex
  if (/[\u0000-\u001f\u007f\\]/.test(path)) return 'contains a control character or a backslash';
  return undefined;
}

function containerOf(
  items: readonly FetchItem[],
  { image, maxBytes, allowedHosts }: FetcherConfig,
  place: FetcherPlace,
): Container {
  const spec = JSON.stringify({ sandbox: SANDBOX, maxBytes, allowedHosts, items });
  return {
    name: place.container,
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['node', '/app/fetcher.mjs'],
    env: [{ name: 'MEZZO_FETCH', value: literal(spec) }],
    // The fetcher ends before its task starts, and uses the task's resources. With a limit, a
    // revocable task's Pod would no longer be BestEffort.
    resources: place.borrows
      ? OWNS_NOTHING
      : { limits: { memory: FETCHER_MEMORY }, requests: { cpu: '0', memory: '0' } },
    securityContext: RESTRICTED_CONTAINER,
    volumeMounts: [{ name: place.sandbox, mountPath: SANDBOX }],
  };
}
