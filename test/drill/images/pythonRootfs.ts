import { existsSync } from 'node:fs';
import { cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { place } from '../../../local-cluster/images/nodeRootfs.ts';
import { exec } from '../../../local-cluster/support/exec.ts';
import { copyLibraries } from './standInImage.ts';

/** The environment of an image that `installPython` has filled. */
export const PYTHON_ENV = { PYTHONHOME: '/opt/python', PYTHONPATH: '/opt/packages' };
/** Images with Python list this file among their sources. */
export const PYTHON_SOURCE = import.meta.filename;

const DESCRIBE = `import pip, sys, sysconfig
assert sys.version_info >= (3, 11)
print(sys.executable, sysconfig.get_path("stdlib"), sys.platlibdir, sep="\\n")`;
const NOT_NEEDED = /^(site-packages|test|idlelib|lib2to3|__pycache__|config-.*|_tkinter.*)$/;
const INSTALL_MS = 15 * 60_000;

/** Copies this machine's Python, and installs packages from the index that its pip uses. */
export async function installPython(packages: readonly string[], rootfs: string): Promise<void> {
  const described = await exec('python3', ['-c', DESCRIBE]).catch((cause: unknown) => {
    throw new Error('This drill needs python3 with pip: install Python 3.11 or later', { cause });
  });
  const [python = '', stdlib = '', lib = ''] = described.split('\n');
  const library = join(rootfs, PYTHON_ENV.PYTHONHOME, lib, basename(stdlib));
  const filter = (path: string): boolean => existsSync(path) && !NOT_NEEDED.test(basename(path));
  await cp(stdlib, library, { recursive: true, dereference: true, filter });
  await place(python, join(rootfs, 'bin', 'python3'));

  const target = join(rootfs, PYTHON_ENV.PYTHONPATH);
  const install = ['-m', 'pip', 'install', '--quiet', '--no-compile', '--target', target];
  await exec(python, [...install, ...packages], { timeoutMs: INSTALL_MS });
  // Files in an image have the time 0, so Python would reject byte code that is checked by time.
  const compile = ['-m', 'compileall', '-q', '--invalidation-mode=unchecked-hash'];
  await exec(python, [...compile, '-x', '/(tests?|examples)/', library, target]);
  const modules = await Promise.all([join(stdlib, 'lib-dynload'), target].map(nativeModules));
  await copyLibraries([python, ...modules.flat().filter(filter)], rootfs);
}

async function nativeModules(folder: string): Promise<readonly string[]> {
  const paths = await readdir(folder, { recursive: true });
  return paths.filter((path) => path.endsWith('.so')).map((path) => join(folder, path));
}

/** Puts commands of the installed packages into /bin, with the image's Python as interpreter. */
export async function exposeCommands(names: readonly string[], rootfs: string): Promise<void> {
  for (const name of names) {
    const script = await readFile(join(rootfs, PYTHON_ENV.PYTHONPATH, 'bin', name), 'utf8');
    await writeFile(join(rootfs, 'bin', name), `#!/bin/python3\n${script}`, { mode: 0o755 });
  }
}
