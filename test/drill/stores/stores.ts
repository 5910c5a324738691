import { downloadJars } from '../images/javaRootfs.ts';
import type { JavaTools } from '../images/javaTools.ts';
import { inDevelopmentMode, installOpenSearch, OPENSEARCH_VERSION } from './installOpenSearch.ts';

/** A replicated data store that runs from `examples/jobs/NAME.yaml`. */
export interface Store {
  /** Name of the example, of its job, and of its container. */
  readonly name: string;
  /** The full name of the image in the example. The drill builds a stand-in with this name. */
  readonly image: string;
  /** The folder of the image in which the example expects the jars. */
  readonly libraries: string;
  /** Puts the released server into the image. `jars` is the folder `libraries` below `rootfs`. */
  readonly install: (
    folders: Record<'rootfs' | 'jars' | 'scratch', string>,
    tools: JavaTools,
  ) => Promise<void>;
  /** Changes the text of the example, if it cannot run on a test machine as it is. */
  readonly adapt?: (example: string) => string;
  /** The subclass of Writer.java for this store. */
  readonly writer: string;
  /** The path at which the example mounts the claim. */
  readonly dataPath: string;
  /**
   * Matches the log lines in which a starting server reports the writer's records on its own disk.
   * The first group is their amount, in `unit`. If a second group matches, it is 1,024 times that.
   */
  readonly loaded: RegExp;
  readonly unit: string;
}

const fromMaven =
  (artifacts: readonly string[]): Store['install'] =>
  ({ jars: to, scratch }, tools) =>
    downloadJars(tools, { artifacts, scratch, to });

export const KAFKA: Store = {
  name: 'kafka',
  image: 'docker.io/apache/kafka:4.4.0',
  libraries: '/opt/kafka/libs',
  install: fromMaven([
    'org.apache.kafka:kafka_2.13:4.4.0',
    'org.apache.logging.log4j:log4j-slf4j-impl:2.25.5',
    'org.apache.logging.log4j:log4j-core:2.25.5',
  ]),
  writer: 'KafkaWriter',
  dataPath: '/var/lib/kafka/data',
  loaded: /Completed load of Log\(dir=\S+\/records-\d,.*? logEndOffset=(\d+)/g,
  unit: 'records',
};

export const CASSANDRA: Store = {
  name: 'cassandra',
  image: 'docker.io/library/cassandra:5.0.9',
  libraries: '/opt/cassandra/lib',
  install: fromMaven(['org.apache.cassandra:cassandra-all:5.0.9']),
  writer: 'CassandraWriter',
  dataPath: '/var/lib/cassandra',
  loaded: /Opening \S+\/drill\/records-\S+ \(([\d.]+)(?:KiB|(MiB))\)/g,
  unit: 'KiB of SSTables',
};

export const OPENSEARCH: Store = {
  name: 'opensearch',
  image: `docker.io/opensearchproject/opensearch:${OPENSEARCH_VERSION}`,
  libraries: '/usr/share/opensearch/lib',
  install: installOpenSearch,
  adapt: inDevelopmentMode,
  writer: 'OpenSearchWriter',
  dataPath: '/usr/share/opensearch/data',
  loaded:
    /\[records\]\[\d\] (?:shard locally recovered .*localCheckpoint=|skip local recovery .* up to date.* global checkpoint )(\d+)/g,
  unit: 'writes',
};

/** Sums what a server found on its own disk when it started, before any replica could send data. */
export function loadedAtStart({ loaded }: Store, log: string): number {
  const amounts = [...log.matchAll(loaded)].map(
    ([, amount, larger]) => Number(amount) * (larger === undefined ? 1 : 1024),
  );
  return Math.round(amounts.reduce((sum, amount) => sum + amount, 0));
}
