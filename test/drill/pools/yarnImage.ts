import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { copyJava, downloadJars, JAVA_ENV } from '../images/javaRootfs.ts';
import { javaTools } from '../images/javaTools.ts';
import { copyPrograms, standInImage } from '../images/standInImage.ts';

const VERSION = '3.5.0';
const HOME = '/opt/hadoop';
const MODULES = [
  'common',
  'hdfs',
  'hdfs-client',
  'yarn-server-resourcemanager',
  'yarn-server-nodemanager',
  'yarn-server-timelineservice',
  'mapreduce-client-app',
  'mapreduce-client-hs',
  'mapreduce-client-jobclient',
];
const LOGGING = `log4j.rootLogger=INFO,console
log4j.appender.console=org.apache.log4j.ConsoleAppender
log4j.appender.console.layout=org.apache.log4j.PatternLayout
log4j.appender.console.layout.ConversionPattern=%d{ABSOLUTE} %p %c{1}: %m%n
`;

/** Returns the tar file of an image with Java and Hadoop's released jars. */
export const yarnImage = (): Promise<string> =>
  standInImage({
    name: 'hadoop',
    config: {
      tags: [`mezzo.local/hadoop:${VERSION}`],
      env: { ...JAVA_ENV, CLASSPATH: `${HOME}:${HOME}/*` },
    },
    sources: [import.meta.filename],
    async fill(rootfs, scratch) {
      const tools = await javaTools(scratch);
      const artifacts = MODULES.map((name) => `org.apache.hadoop:hadoop-${name}:${VERSION}`);
      await downloadJars(tools, { artifacts, scratch, to: join(rootfs, HOME) });
      await writeFile(join(rootfs, HOME, 'log4j.properties'), LOGGING);
      // The jars lack the web pages of HDFS, whose servers do not start without these folders.
      for (const server of ['hdfs', 'datanode'])
        await mkdir(join(rootfs, HOME, 'webapps', server), { recursive: true });
      await copyJava(tools.jdk, rootfs);
      await copyPrograms(['/bin/bash', '/usr/bin/getent'], rootfs);
    },
  });
