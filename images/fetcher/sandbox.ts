import { createWriteStream } from 'node:fs';
import { chmod, link, lstat, mkdir, rm, symlink } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { Readable, Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';

/** Something that the fetcher will not write, although it could read it. */
export class Refusal extends Error {}

/**
 * The folder that receives all fetched files, with a size limit.
 * Guarantees: never writes outside the folder, whether through `..` or a link; never writes more
 * bytes than allowed, whatever size an archive declares.
 */
export class Sandbox {
  readonly root: string;
  readonly #maxBytes: number;
  #leftBytes: number;

  constructor(root: string, maxBytes: number) {
    this.root = root;
    this.#maxBytes = maxBytes;
    this.#leftBytes = maxBytes;
  }

  async writeFile(name: string, content: AsyncIterable<Uint8Array>, mode: number): Promise<void> {
    const path = await this.#place(name);
    await rm(path, { force: true });
    const counted = new Transform({
      transform: (chunk: Uint8Array, _encoding, done) => {
        this.#leftBytes -= chunk.length;
        if (this.#leftBytes < 0)
          done(new Refusal(`more than ${this.#maxBytes} bytes; fetch less, or raise the limit`));
        else done(null, chunk);
      },
    });
    await pipeline(Readable.from(content), counted, createWriteStream(path, { flags: 'wx' }));
    await chmod(path, mode);
  }

  async makeFolder(name: string): Promise<void> {
    await mkdir(await this.#place(`${name}/.`), { recursive: true });
  }

  /** Creates a symbolic link, which must be relative and point inside the folder. */
  async makeLink(name: string, target: string): Promise<void> {
    const path = await this.#place(name);
    const reached = posix.normalize(posix.join(posix.dirname(clean(name)), target));
    if (target.startsWith('/') || reached === '..' || reached.startsWith('../'))
      throw new Refusal(`the link '${name}' leads out of the sandbox, to '${target}'`);
    await rm(path, { force: true });
    await symlink(target, path);
  }

  /** Creates a hard link to an existing file. */
  async makeHardLink(name: string, target: string): Promise<void> {
    const path = await this.#place(name);
    const existing = await this.#place(target);
    if ((await lstat(existing)).isSymbolicLink())
      throw new Refusal(`the link '${name}' points to another link, '${target}'`);
    await rm(path, { force: true });
    await link(existing, path);
  }

  async makeExecutable(name: string): Promise<void> {
    await chmod(await this.#place(name), 0o755);
  }

  /**
   * Returns the path for a name and creates its parent folders. Throws if a parent is a link or a
   * file.
   */
  async #place(name: string): Promise<string> {
    const relative = clean(name);
    const folders = posix.dirname(relative).split('/');
    let path = this.root;
    for (const folder of folders.filter((segment) => segment !== '.')) {
      path = join(path, folder);
      const found = await lstat(path).catch(() => undefined);
      if (found === undefined) await mkdir(path);
      else if (!found.isDirectory()) throw new Refusal(`'${name}': '${folder}' is no folder`);
    }
    return join(this.root, relative);
  }
}

/** Removes `.` segments from a name. Throws if the name is absolute, contains `..` or is empty. */
function clean(name: string): string {
  const parts = name.split('/').filter((segment) => segment !== '' && segment !== '.');
  if (name.startsWith('/') || parts.includes('..') || name.includes('\u0000'))
    throw new Refusal(`'${name}' leads out of the sandbox`);
  if (parts.length === 0) throw new Refusal(`'${name}' names no file`);
  return parts.join('/');
}
