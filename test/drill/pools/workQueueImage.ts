import { cp, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { installFromConda } from '../../../local-cluster/assets/conda.ts';
import { copyLibraries, copyPrograms, standInImage } from '../images/standInImage.ts';

const VERSION = '7.16.4';
const PYTHON_HOME = '/opt/python';

/** Returns the tar file of an image with Work Queue's worker, and Python with its library. */
export const workQueueImage = (): Promise<string> =>
  standInImage({
    name: 'cctools',
    config: { tags: [`mezzo.local/cctools:${VERSION}`], env: { PATH: `/bin:${PYTHON_HOME}/bin` } },
    sources: [import.meta.filename],
    async fill(rootfs, scratch) {
      const [cctools, home] = [join(scratch, 'cctools'), join(rootfs, PYTHON_HOME)];
      const install = (prefix: string, ...wanted: string[]) =>
        installFromConda(wanted, { prefix, stateDir: scratch, env: process.env });
      // Most dependencies of the package serve its other programs, and would triple the image.
      await install(cctools, `ndcctools==${VERSION}`, 'libzlib', '--no-deps');
      const python = (await readdir(join(cctools, 'lib'))).find((name) =>
        name.startsWith('python3'),
      );
      if (python === undefined) throw new Error(`ndcctools ${VERSION} has no Python library`);
      await install(home, python.replace('python', 'python='));
      await cp(join(cctools, 'lib', python), join(home, 'lib', python), { recursive: true });
      await copyLibraries([join(home, 'bin', python)], rootfs);
      await copyPrograms([join(cctools, 'bin', 'work_queue_worker')], rootfs);
    },
  });
