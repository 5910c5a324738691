import { chmod, copyFile, mkdir, realpath } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { exec } from '../support/exec.ts';
import { writeRootfs } from './buildImage.ts';

/** Creates a root file system that contains only what Node needs to run as a non-root user. */
export async function writeNodeRootfs(rootfs: string): Promise<void> {
  await writeUserFiles(rootfs);
  const node = await realpath(process.execPath);
  // /etc/hosts and DNS lookups need the name service libraries. `ldd` does not list these
  // libraries, because they are loaded at run time.
  const libraries = [...(await sharedLibraries(node)), ...(await nameServiceLibraries(node))];
  for (const library of libraries) await place(library, join(rootfs, library));
  await place(node, join(rootfs, 'usr', 'local', 'bin', 'node'));
}

/** Writes the files that are the same on every architecture: users, certificates and folders. */
export async function writeUserFiles(rootfs: string): Promise<void> {
  await writeRootfs(rootfs, {
    'etc/passwd':
      'root:x:0:0:root:/root:/sbin/nologin\nnonroot:x:65532:65532:nonroot:/home/nonroot:/sbin/nologin\n',
    'etc/group': 'root:x:0:\nnonroot:x:65532:\n',
    'etc/nsswitch.conf': 'hosts: files dns\n',
    'etc/ssl/certs/ca-certificates.crt': `${rootCertificates.join('\n')}\n`,
    'home/nonroot': null,
    tmp: null,
    'usr/local/bin': null,
  });
  await chmod(join(rootfs, 'tmp'), 0o1777);
}

/** Copies a file, following symbolic links. */
export async function place(from: string, to: string, mode = 0o755): Promise<void> {
  await mkdir(dirname(to), { recursive: true });
  await copyFile(await realpath(from), to);
  await chmod(to, mode);
}

/** Absolute paths of the loader and the libraries a binary is linked to, as `ldd` finds them. */
export async function sharedLibraries(binary: string): Promise<readonly string[]> {
  const output = await exec('ldd', [binary]);
  const missing = /^\s*(\S+) => not found/m.exec(output);
  if (missing) throw new Error(`${binary} needs ${missing[1]}, which this machine does not have`);
  return [...output.matchAll(/(?:=> |^\s*)(\/\S+) \(0x/gm)].map((match) => match[1] ?? '').sort();
}

async function nameServiceLibraries(binary: string): Promise<readonly string[]> {
  const libc = (await sharedLibraries(binary)).find((path) => path.includes('libc.so'));
  if (libc === undefined) return [];
  const candidates = ['libnss_dns.so.2', 'libnss_files.so.2'].map((name) =>
    join(dirname(libc), name),
  );
  const found: string[] = [];
  for (const path of candidates)
    if (
      await realpath(path).then(
        () => true,
        () => false,
      )
    )
      found.push(path);
  return found;
}
