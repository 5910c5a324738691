import { GUEST_SETTING } from '../model/guest.ts';
import { controllerOf } from './guestOwner.ts';
import type { Pod } from './kubeObjects.ts';
import { isStep, startsAsStep } from './steps.ts';

/** The last part of the image names of databases, brokers and stores. */
const STORE_NAMES = `
  activemq aerospike arangodb cassandra clickhouse cockroach cockroachdb consul couchbase couchdb
  cp-kafka cp-zookeeper db2 dragonfly elasticsearch etcd foundationdb influxdb kafka keydb mariadb
  meilisearch memcached milvus minio mongo mongodb mssql mysql nats neo4j opensearch oracle percona
  pgvector postgis postgres postgresql prometheus pulsar qdrant questdb rabbitmq redis redpanda
  rethinkdb scylla solr spilo tikv timescaledb valkey vault weaviate yugabyte zookeeper`;

/** Editions such as `mysql-server` match. Tools such as `redis-exporter` do not. */
const EDITION =
  'server|community|enterprise|stack|cluster|xtradb|galera|repmgr|ha|oss|xe|free|\\d+';
const STORE_IMAGE = new RegExp(
  `(^|/)(${STORE_NAMES.trim().split(/\s+/).join('|')})([-/](${EDITION}))*$`,
);

/** The API groups of operators that create the Pods of a store without a StatefulSet. */
const STORE_OPERATOR =
  /(^|\.)(cnpg\.io|enterprisedb\.io|strimzi\.io|couchbase\.com|arangodb\.com|foundationdb\.org|planetscale\.com|pingcap\.com|kubeblocks\.io|database\.coreos\.com|longhorn\.io|kubevirt\.io)\//;

const repositoryOf = (image = ''): string => image.replace(/@.*/, '').replace(/:[^:/]*$/, '');

/** Each sign returns its reason, which continues the sentence "The Pod …". */
const STATE_SIGNS: readonly ((pod: Pod, asStep: boolean) => string | undefined)[] = [
  (pod) => (controllerOf(pod)?.kind === 'StatefulSet' ? 'belongs to a StatefulSet' : undefined),
  (pod) => {
    const { apiVersion = '' } = controllerOf(pod) ?? {};
    return STORE_OPERATOR.test(apiVersion)
      ? `is managed by ${apiVersion.split('/')[0]}`
      : undefined;
  },
  ({ spec }) => {
    const store = spec.containers.find(({ image }) => STORE_IMAGE.test(repositoryOf(image)));
    return store && `runs the image ${repositoryOf(store.image)}`;
  },
  ({ spec: { volumes = [] } }, asStep) => {
    // Steps pass files to each other in claims.
    if (asStep) return undefined;
    const claims = volumes.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim ?? []);
    const written = claims.find(({ readOnly }) => readOnly !== true);
    return written && `mounts the claim ${written.claimName}`;
  },
];

/**
 * Returns why a Pod looks like a database or holds other state, such as `belongs to a StatefulSet`.
 * A Job's Pod never does: it is made to run again, and backups use the images of their databases.
 */
export function stateSignOf(pod: Pod, asStep = isStep(pod)): string | undefined {
  if (controllerOf(pod)?.kind === 'Job') return undefined;
  for (const sign of STATE_SIGNS) {
    const reason = sign(pod, asStep);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

/**
 * True if `NAMESPACE_PROTECT_STATEFUL` covers the Pod. Its author opts out by naming a tier below
 * production.
 */
export function isProtectedStateful(pod: Pod, namespaceHasLabel: boolean): boolean {
  if (!namespaceHasLabel) return false;
  const { labels, annotations } = pod.metadata;
  const tier = (labels?.[GUEST_SETTING.tier] ?? annotations?.[GUEST_SETTING.tier])?.trim();
  if (tier === 'preemptible' || tier === 'revocable') return false;
  return stateSignOf(pod, startsAsStep(pod)) !== undefined;
}
