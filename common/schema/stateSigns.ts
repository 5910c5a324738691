import { GUEST_SETTING } from '../model/guest.ts';
import { controllerOf } from './guestOwner.ts';
import type { Pod } from './kubeObjects.ts';
import { isStep, startsAsStep } from './steps.ts';

/** Stores whose image commonly runs beside an application too, as its agent or cache. */
const SIDECAR_NAMES = 'consul memcached vault';

/** The last part of the image names of the other databases, brokers and stores. */
const STORE_NAMES = `
  activemq aerospike arangodb cassandra clickhouse cockroach cockroachdb couchbase couchdb
  cp-kafka cp-zookeeper db2 dragonfly elasticsearch etcd foundationdb influxdb kafka keydb mariadb
  meilisearch milvus minio mongo mongodb mssql mysql nats neo4j opensearch oracle percona
  pgvector postgis postgres postgresql prometheus pulsar qdrant questdb rabbitmq redis redpanda
  rethinkdb scylla solr spilo tikv timescaledb valkey weaviate yugabyte zookeeper`;

/** Editions such as `mysql-server` match. Tools such as `redis-exporter` do not. */
const EDITION =
  'server|community|enterprise|stack|cluster|xtradb|galera|repmgr|ha|oss|xe|free|\\d+';
const imagesNamed = (names: string): RegExp =>
  new RegExp(`(^|/)(${names.trim().split(/\s+/).join('|')})([-/](${EDITION}))*$`);
const STORE_IMAGE = imagesNamed(STORE_NAMES);
const STORE_IMAGE_IF_FIRST = imagesNamed(SIDECAR_NAMES);

/** The API groups of operators that create the Pods of a store without a StatefulSet. */
const STORE_OPERATOR =
  /(^|\.)(cnpg\.io|enterprisedb\.io|strimzi\.io|couchbase\.com|arangodb\.com|foundationdb\.org|planetscale\.com|pingcap\.com|kubeblocks\.io|database\.coreos\.com|longhorn\.io|kubevirt\.io)\//;

const repositoryOf = (image = ''): string => image.replace(/@.*/, '').replace(/:[^:/]*$/, '');

const isOfStatefulSet = (pod: Pod): boolean => controllerOf(pod)?.kind === 'StatefulSet';

/** Returns its reason, which continues the sentence "The Pod …". */
type Sign = (pod: Pod, asStep: boolean) => string | undefined;

const STORE_SIGNS: readonly Sign[] = [
  (pod) => {
    const { apiVersion = '' } = controllerOf(pod) ?? {};
    return STORE_OPERATOR.test(apiVersion)
      ? `is managed by ${apiVersion.split('/')[0]}`
      : undefined;
  },
  ({ spec }) => {
    const store = spec.containers
      .map(({ image }) => repositoryOf(image))
      .find((name, at) => STORE_IMAGE.test(name) || (at === 0 && STORE_IMAGE_IF_FIRST.test(name)));
    return store && `runs the image ${store}`;
  },
  (pod) => {
    // A StatefulSet names the claim of a `volumeClaimTemplate` after the template and the Pod.
    const own = pod.spec.volumes?.find(
      ({ name, persistentVolumeClaim: claim }) =>
        claim?.claimName === `${name}-${pod.metadata.name}`,
    );
    return own && isOfStatefulSet(pod) ? 'has a claim of its own in a StatefulSet' : undefined;
  },
];

/** These also fit CI runners and training workers, so they count only under a namespace's label. */
const STATE_SIGNS: readonly Sign[] = [
  (pod) => (isOfStatefulSet(pod) ? 'belongs to a StatefulSet' : undefined),
  ...STORE_SIGNS,
  ({ spec: { volumes = [] } }, asStep) => {
    // Steps pass files to each other in claims.
    if (asStep) return undefined;
    const claims = volumes.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim ?? []);
    const written = claims.find(({ readOnly }) => readOnly !== true);
    return written && `mounts the claim ${written.claimName}`;
  },
];

/** True if a Pod has the image or the operator of a store, or a claim of its own in a StatefulSet. */
export const looksLikeStore = (pod: Pod): boolean =>
  STORE_SIGNS.some((sign) => sign(pod, false) !== undefined);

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
