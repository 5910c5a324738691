import { Fields, textOf } from './fields.ts';
import type { Findings } from './types.ts';

/** Matches the files that Mesos agents used to log in to registries. */
const LOGIN = /^(docker.*\.(tar|tar\.gz|tgz)|\.?dockercfg|\.?docker)$/;

/**
 * Adds notes about files that Mesos fetched before starting a task. Each file is given as a URL, or
 * as an object that contains a URL.
 */
export function noteFetched(files: readonly unknown[], findings: Findings): void {
  const names = files.map(nameOf);
  const logins = names.filter((name) => LOGIN.test(name));
  const others = names.filter((name) => !LOGIN.test(name));
  if (logins.length > 0)
    findings.note(
      `${logins.join(', ')} contained registry credentials: create a pull secret and name it in template.imagePullSecrets`,
    );
  if (others.length > 0)
    findings.note(
      `Mezzo does not download files before a task starts: put ${others.join(', ')} into the image, or use podTemplate with an init container`,
    );
}

/** Returns only the file name, because the rest of the URL may contain a password. */
function nameOf(file: unknown): string {
  const object = new Fields(file);
  const address =
    textOf(file) ?? object.text('uri') ?? object.text('filename') ?? object.text('url') ?? '';
  return address.replace(/[?#].*$/, '').replace(/^.*\/(?=.)/, '');
}
