import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { type ExecResult, exec, tryExec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { equal, type Finding, none } from '../drill.ts';
import { type JavaTools, javaTools } from '../images/javaTools.ts';

/** Artifacts of Maven Central, by the folder that gets them. Spark's 1.4.3 is not published there. */
const ARTIFACTS = {
  '1.4.0-shaded': ['org.apache.mesos:mesos:1.4.0:shaded-protobuf'],
  '1.7.0-shaded': ['org.apache.mesos:mesos:1.7.0:shaded-protobuf'],
  '1.11.0': ['org.apache.mesos:mesos:1.11.0'],
  protobuf: ['com.google.protobuf:protobuf-java:3.5.0'],
  zookeeper: [
    'org.apache.zookeeper:zookeeper:3.9.3',
    'org.apache.zookeeper:zookeeper-jute:3.9.3',
    'commons-io:commons-io:2.17.0',
    'io.dropwizard.metrics:metrics-core:4.1.12.1',
    'org.slf4j:slf4j-api:1.7.30',
    'org.xerial.snappy:snappy-java:1.1.10.5',
  ],
};

export interface Jars {
  readonly java: string;
  /** The class path of the drill's programs, by the name of its Mesos jar. */
  readonly classPaths: ReadonlyMap<string, string>;
  readonly newest: string;
  readonly zooKeeper: string;
  /** The checks of the build. */
  readonly findings: readonly Finding[];
}

async function download({ jdk, maven }: JavaTools, folder: string): Promise<void> {
  const items = Object.entries(ARTIFACTS).flatMap(([to, artifacts]) =>
    artifacts.map((artifact) => {
      const [group, id, version, classifier = ''] = artifact.split(':');
      return `<artifactItem><groupId>${group}</groupId><artifactId>${id}</artifactId><version>${version}</version><classifier>${classifier}</classifier><outputDirectory>${to}</outputDirectory></artifactItem>`;
    }),
  );
  const plugin = `<artifactId>maven-dependency-plugin</artifactId><version>3.6.1</version><configuration><artifactItems>${items.join('')}</artifactItems></configuration>`;
  await writeFile(
    join(folder, 'pom.xml'),
    `<project><modelVersion>4.0.0</modelVersion><groupId>drill</groupId><artifactId>jars</artifactId><version>1</version><build><plugins><plugin>${plugin}</plugin></plugins></build></project>`,
  );
  const env = { ...process.env, JAVA_HOME: jdk };
  await exec(maven, ['--batch-mode', '--quiet', 'dependency:copy'], { cwd: folder, env });
}

async function classesThatNameProtobuf(jdk: string, jar: string): Promise<readonly string[]> {
  const folder = `${jar}-classes`;
  await mkdir(folder);
  await exec(join(jdk, 'bin', 'jar'), ['xf', jar], { cwd: folder });
  const found = [];
  for (const file of await readdir(folder, { recursive: true }))
    if (file.endsWith('.class') && (await readFile(join(folder, file))).includes('protobuf/'))
      found.push(file);
  return found;
}

/** Downloads the jars, builds the driver with the documented command, and compiles the programs. */
export async function prepareJars(folder: string, moreJars: readonly string[]): Promise<Jars> {
  const tools = await javaTools(folder);
  await download(tools, folder);
  const all = (...names: string[]) => names.map((name) => join(folder, name, '*')).join(delimiter);
  const driver = join(folder, 'driver.jar');
  const mezzo = [join(REPOSITORY, 'cli', 'mezzo.mjs'), 'framework', 'build-driver'];
  const build = (classPath: string, output = driver): Promise<ExecResult> =>
    tryExec(process.execPath, [...mezzo, '--class-path', classPath, '--output', output], {
      env: { ...process.env, JAVA_HOME: tools.jdk },
    });
  const newest = all('1.11.0', 'protobuf');
  const other = join(folder, 'other.jar');
  const withoutMesos = await build(all('protobuf'));
  const withoutProtobuf = await build(all('1.11.0'));
  for (const { code, stderr } of [await build(all('1.4.0-shaded')), await build(newest, other)])
    if (code !== 0) throw new Error(`the driver was not built: ${stderr}`);
  const programs = join(folder, 'programs');
  const sources = ['Puppet.java', 'StateUser.java'].map((name) => join(import.meta.dirname, name));
  // Like a framework, the programs are compiled against the Mesos jar and not against the driver.
  await exec(join(tools.jdk, 'bin', 'javac'), ['-cp', newest, '-d', programs, ...sources]);
  const before = (mesos: string): string => [programs, driver, mesos].join(delimiter);
  return {
    java: join(tools.jdk, 'bin', 'java'),
    classPaths: new Map([
      ['1.4.0 shaded', before(all('1.4.0-shaded'))],
      ['1.7.0 shaded', before(all('1.7.0-shaded'))],
      ['1.11.0', before(newest)],
      ...moreJars.map((jar) => [jar.replace(/.*\//, ''), before(jar)] as const),
    ]),
    newest: before(newest),
    zooKeeper: all('zookeeper'),
    findings: [
      equal('a build without Mesos', /no Mesos jar/.exec(withoutMesos.stderr)?.[0], 'no Mesos jar'),
      equal(
        'a build without protobuf',
        /needs protobuf-java/.exec(withoutProtobuf.stderr)?.[0],
        'needs protobuf-java',
      ),
      none('classes that name protobuf', await classesThatNameProtobuf(tools.jdk, other)),
    ],
  };
}
