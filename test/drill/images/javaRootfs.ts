import { existsSync } from 'node:fs';
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { exec } from '../../../local-cluster/support/exec.ts';
import type { JavaTools } from './javaTools.ts';
import { copyLibraries } from './standInImage.ts';

const JAVA_HOME = '/opt/java';
const DOWNLOAD_MS = 15 * 60_000;

/** The environment of an image that `copyJava` has filled. */
export const JAVA_ENV = {
  JAVA_HOME,
  PATH: `${JAVA_HOME}/bin:/bin`,
  // Several JVMs share few cores, so each uses only the quick compiler and one collector thread.
  JAVA_TOOL_OPTIONS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC',
};

export async function copyJava(jdk: string, rootfs: string): Promise<void> {
  // The filter skips dangling links, such as Debian's link to the sources.
  const options = { recursive: true, dereference: true, filter: existsSync };
  for (const part of ['bin', 'conf', 'lib', 'release'])
    await cp(join(jdk, part), join(rootfs, JAVA_HOME, part), options);
  await copyLibraries([join(jdk, 'bin/java'), join(jdk, 'lib/server/libjvm.so')], rootfs);
}

interface Download {
  /** Maven artifacts, as `group:artifact:version`. Their dependencies are copied too. */
  readonly artifacts: readonly string[];
  /** Artifacts that are copied without their dependencies. */
  readonly alone?: readonly string[];
  readonly scratch: string;
  readonly to: string;
}

/** Copies jars into the folder `to`. Maven uses the repositories of its settings. */
export async function downloadJars({ jdk, maven }: JavaTools, download: Download): Promise<void> {
  await writeFile(join(download.scratch, 'pom.xml'), pomOf(download));
  const goal = ['dependency:copy-dependencies', '-DincludeScope=runtime'];
  await exec(maven, ['--batch-mode', '--quiet', ...goal, `-DoutputDirectory=${download.to}`], {
    cwd: download.scratch,
    env: { ...process.env, JAVA_HOME: jdk },
    timeoutMs: DOWNLOAD_MS,
  });
}

function pomOf({ artifacts, alone = [] }: Download): string {
  const coordinates = (artifact: string): string => {
    const [group, id, version] = artifact.split(':');
    return `<groupId>${group}</groupId><artifactId>${id}</artifactId><version>${version}</version>`;
  };
  const excludeAll =
    '<exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>';
  const needed = [
    ...artifacts.map(coordinates),
    ...alone.map((artifact) => coordinates(artifact) + excludeAll),
  ].map((content) => `<dependency>${content}</dependency>`);
  return `<project><modelVersion>4.0.0</modelVersion>${coordinates('drill:jars:1')}<dependencies>${needed.join('')}</dependencies></project>`;
}
