import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { installFromConda } from '../../../local-cluster/assets/conda.ts';
import { exec } from '../../../local-cluster/support/exec.ts';

export interface JavaTools {
  /** The home folder of a JDK 17. Cassandra 5.0 runs on no later version. */
  readonly jdk: string;
  /** The command that runs Maven. */
  readonly maven: string;
}

/**
 * Returns this machine's Maven and its JDK if that has version 17. Otherwise installs both from
 * conda-forge into the folder `scratch`.
 */
export async function javaTools(scratch: string): Promise<JavaTools> {
  const version = await exec('mvn', ['--batch-mode', '--version']).catch(() => '');
  const jdk = /^Java version: 17\b.* runtime: (.+)$/m.exec(version)?.[1];
  if (jdk !== undefined && existsSync(join(jdk, 'bin', 'javac'))) return { jdk, maven: 'mvn' };
  const prefix = join(scratch, 'prefix');
  const target = { prefix, stateDir: scratch, env: process.env };
  await installFromConda(['openjdk=17', 'maven'], target).catch((cause: unknown) => {
    const advice = 'install Maven and a JDK 17, such as the packages maven and openjdk-17-jdk';
    throw new Error(`Java could not be installed from conda-forge: ${advice}`, { cause });
  });
  return { jdk: join(prefix, 'lib', 'jvm'), maven: join(prefix, 'bin', 'mvn') };
}
