import { appendFile, chmod, cp, mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { installFromConda } from '../../../local-cluster/assets/conda.ts';
import { exec } from '../../../local-cluster/support/exec.ts';
import { downloadJars, JAVA_ENV } from '../images/javaRootfs.ts';
import { javaTools } from '../images/javaTools.ts';
import { copyLibraries, copyPrograms, standInImage } from '../images/standInImage.ts';

const VERSION = '1.13.6';
const FLINK_HOME = '/opt/flink';
const HADOOP = ['api', 'runtime'].map((part) => `org.apache.hadoop:hadoop-client-${part}:3.3.4`);
const DOWNLOAD_MS = 15 * 60_000;

/** The name that the example gives to the image of its Dockerfile. */
const TAG = `docker.io/library/flink-hadoop:${VERSION}`;

/** Returns the tar file of an image with Java 8, Hadoop's client, and Flink's release on PyPI. */
export const flinkImage = (): Promise<string> =>
  standInImage({
    name: 'flink',
    config: { tags: [TAG], env: { ...JAVA_ENV, FLINK_HOME }, workingDir: FLINK_HOME },
    sources: [import.meta.filename],
    async fill(rootfs, scratch) {
      const home = join(rootfs, FLINK_HOME);
      await unpackFlink(home, scratch);
      const jars = { artifacts: [], alone: HADOOP, scratch, to: join(home, 'lib') };
      await downloadJars(await javaTools(scratch), jars);
      await copyJava8(rootfs, scratch);
      await copyPrograms(['/bin/bash'], rootfs);
      await appendFile(join(rootfs, 'etc/passwd'), `flink:x:9999:9999::${FLINK_HOME}:/bin/sh\n`);
    },
  });

/** One package has the jars of the distribution, and another its scripts and configuration. */
async function unpackFlink(home: string, scratch: string): Promise<void> {
  const pip = (...args: readonly string[]) =>
    exec('python3', ['-m', 'pip', ...args, '--quiet', '--no-deps'], { timeoutMs: DOWNLOAD_MS });
  await pip('download', `apache-flink-libraries==${VERSION}`, `--dest=${scratch}`);
  // The wheel is built for old versions of Python, but none of its Python code is used.
  const wheel = ['--only-binary=:all:', '--python-version=3.8', '--platform=manylinux1_x86_64'];
  await pip('install', `apache-flink==${VERSION}`, ...wheel, '--no-compile', `--target=${scratch}`);

  await mkdir(join(home, 'log'), { recursive: true });
  await chmod(join(home, 'log'), 0o777);
  const name = `apache-flink-libraries-${VERSION}`;
  const archive = join(scratch, `${name}.tar.gz`);
  await exec('tar', ['-xzf', archive, '-C', home, '--strip-components=2', `${name}/deps`]);
  for (const folder of ['bin', 'conf'])
    await cp(join(scratch, 'pyflink', folder), join(home, folder), { recursive: true });
  for (const script of await readdir(join(home, 'bin')))
    await chmod(join(home, 'bin', script), 0o755);
}

async function copyJava8(rootfs: string, scratch: string): Promise<void> {
  const prefix = join(scratch, 'java8');
  const target = { prefix, stateDir: scratch, env: process.env };
  await installFromConda(['openjdk=8', '--no-deps'], target);
  const jre = join(prefix, 'jre');
  await cp(jre, join(rootfs, JAVA_ENV.JAVA_HOME), { recursive: true, dereference: true });
  const files = await readdir(jre, { recursive: true });
  const binaries = files.filter((path) => /^bin\/java$|\/server\/libjvm\.so$/.test(path));
  await copyLibraries(
    binaries.map((path) => join(jre, path)),
    rootfs,
  );
}
