import { chmod, mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { place } from '../../../local-cluster/images/nodeRootfs.ts';
import { copyJava, JAVA_ENV } from '../images/javaRootfs.ts';
import { javaTools } from '../images/javaTools.ts';
import { installPython, PYTHON_ENV, PYTHON_SOURCE } from '../images/pythonRootfs.ts';
import { copyPrograms, standInImage } from '../images/standInImage.ts';

const SPARK_HOME = '/opt/spark';
const WORK_DIR = `${SPARK_HOME}/work-dir`;
const ENTRYPOINT = join(import.meta.dirname, 'sparkEntrypoint.sh');

/** Returns the tar file of an image with the Spark release that is published as `pyspark`. */
export const sparkImage = (version: string): Promise<string> =>
  standInImage({
    name: 'spark',
    config: {
      tags: [`docker.io/apache/spark:${version}`],
      entrypoint: ['/opt/entrypoint.sh'],
      env: { ...JAVA_ENV, ...PYTHON_ENV, SPARK_HOME },
      user: '65534',
      workingDir: WORK_DIR,
    },
    sources: [import.meta.filename, ENTRYPOINT, PYTHON_SOURCE],
    async fill(rootfs, scratch) {
      await installPython([`pyspark==${version}`], rootfs);
      await rename(join(rootfs, PYTHON_ENV.PYTHONPATH, 'pyspark'), join(rootfs, SPARK_HOME));
      await copyJava((await javaTools(scratch)).jdk, rootfs);
      await copyPrograms(['/bin/bash'], rootfs);
      await place(ENTRYPOINT, join(rootfs, 'opt/entrypoint.sh'));
      await mkdir(join(rootfs, WORK_DIR));
      await chmod(join(rootfs, WORK_DIR), 0o777);
    },
  });
