import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { download } from './download.ts';
import type { FetchItem, FetchSpec } from './fetchSpec.ts';
import { Refusal, Sandbox } from './sandbox.ts';
import { untar } from './untar.ts';
import { unzip } from './unzip.ts';

/**
 * Fetches every item into the sandbox. Throws on the first failure, with the URL in the message.
 */
export async function fetchAll(spec: FetchSpec, log: (line: string) => void): Promise<void> {
  const sandbox = new Sandbox(spec.sandbox, spec.maxBytes);
  for (const item of spec.items) {
    // Messages reach statuses and webhooks, and a login or a query may hold a secret.
    const shown = item.url.replace(/\?.*/, '').replace(/^([^/]*\/\/)[^/]*@/, '$1');
    try {
      await download(item, spec, sandbox);
      await verify(item, sandbox);
      if (item.executable) await sandbox.makeExecutable(item.output);
      if (item.extract) await extract(item, sandbox).catch(explainDamage);
    } catch (error) {
      throw new Error(`${shown}: ${errorMessage(error)}`, { cause: error });
    }
    log(`fetched ${shown} as ${item.output}`);
  }
}

async function verify({ output, checksum }: FetchItem, sandbox: Sandbox): Promise<void> {
  if (checksum === undefined) return;
  const [algorithm = ''] = checksum.split(':');
  const hash = createHash(algorithm);
  for await (const chunk of createReadStream(join(sandbox.root, output)))
    hash.update(chunk as Buffer);
  const found = `${algorithm}:${hash.digest('hex')}`;
  if (found !== checksum) throw new Error(`its checksum is ${found}, not ${checksum}`);
}

/** Unpacks a file if its extension is an archive extension listed in Mesos `docs/fetcher.md`. */
async function extract({ output }: FetchItem, sandbox: Sandbox): Promise<void> {
  const path = join(sandbox.root, output);
  const name = output.toLowerCase();
  if (name.endsWith('.tar')) await untar(createReadStream(path), sandbox);
  else if (name.endsWith('.tar.gz') || name.endsWith('.tgz')) await untar(gunzip(path), sandbox);
  else if (name.endsWith('.gz'))
    await sandbox.writeFile(output.slice(0, -'.gz'.length), gunzip(path), 0o644);
  else if (name.endsWith('.zip')) await unzip(path, sandbox);
}

/** The libraries' messages, such as "incorrect header check", do not mention the archive. */
function explainDamage(error: NodeJS.ErrnoException): never {
  if (error instanceof Refusal || error.syscall !== undefined) throw error;
  throw new Error(
    `the archive is damaged, or cut off, or not in the format that its name says (${error.message}); check the file, or set extract to false`,
  );
}

function gunzip(path: string): Readable {
  const source = createReadStream(path);
  const unpacked = createGunzip();
  source.on('error', (error) => unpacked.destroy(error));
  return source.pipe(unpacked);
}
