import { ok, type Result, refuse } from './result.ts';

/**
 * Path of the sandbox in a task's container. Source: Mesos `src/slave/flags.cpp`,
 * `sandbox_directory`.
 */
export const SANDBOX = '/mnt/mesos/sandbox';
export const SANDBOX_VARIABLE = 'MESOS_SANDBOX';
export const MAX_URIS = 64;

/** Archive formats that Mesos unpacks, and for which the fetcher's image has no tool. */
const NOT_UNPACKED = /\.(tar\.bz2|tbz2|tar\.xz|txz)$/i;

/** A file that a task asks for, in the form of an entry of `template.fetch`. */
export interface WantedFile {
  readonly uri: string;
  readonly outputFile?: string | undefined;
  readonly extract?: boolean | undefined;
  readonly executable?: boolean | undefined;
  readonly checksum?: string | undefined;
}

/** One file for the fetcher, passed as JSON in its environment. See `images/fetcher/`. */
export interface FetchItem {
  readonly url: string;
  /** Path below the sandbox. */
  readonly output: string;
  readonly extract: boolean;
  readonly executable: boolean;
  /** `ALGORITHM:HEX` */
  readonly checksum?: string | undefined;
}

interface FetchFault {
  readonly field: 'uri' | 'outputFile' | 'extract';
  readonly message: string;
}

/**
 * Fills in the defaults of a file, or says why the fetcher cannot get it.
 * Source of the rules for archives and file names: Mesos `docs/fetcher.md`.
 */
export function fetchItemOf(
  file: WantedFile,
  allowedHosts?: readonly string[],
): Result<FetchItem, FetchFault> {
  const fault = (field: FetchFault['field'], message: string) => refuse({ field, message });
  if (!URL.canParse(file.uri))
    return fault('uri', "must be a URL; copying files of the node's host is not supported");
  const url = new URL(file.uri);
  if (url.protocol !== 'http:' && url.protocol !== 'https:')
    return fault('uri', `'${url.protocol}' is not supported; use http or https`);
  if (url.username !== '' || url.password !== '')
    return fault('uri', 'a user or password in the URL is not supported');
  if (allowedHosts !== undefined && !allowedHosts.includes(url.hostname))
    return fault('uri', `the host '${url.hostname}' is not allowed`);
  const output = file.outputFile ?? fileNameOf(url);
  const wrongPath = pathFault(output);
  if (wrongPath !== undefined) return fault('outputFile', wrongPath);
  const executable = file.executable === true;
  const extract = !executable && file.extract !== false;
  if (extract && NOT_UNPACKED.test(output))
    return fault(
      'extract',
      'unpacking bzip2 and xz archives is not supported; set extract to false',
    );
  return ok({ url: url.href, output, extract, executable, checksum: file.checksum });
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
