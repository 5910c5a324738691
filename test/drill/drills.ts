import type { DrillRow } from './command/decideRuns.ts';

/** The drills of a release may take this long together. */
export const MAX_RELEASE_MINUTES = 90;

/**
 * Every drill, in the order in which they run. Each is the only proof of its claim. A release runs
 * those that prove a claim of README.md, and those that a change of the scheduling rules can break.
 */
export const DRILLS = {
  driver: {
    claim: "JVM frameworks run on Mezzo's jar as on libmesos, and keep their state in ZooKeeper",
    minutes: 1,
    isInRelease: true,
  },
  kueue: {
    claim: 'After `mezzo import kueue`, Jobs keep running and get what the real Kueue gave them',
    minutes: 3,
    isInRelease: true,
  },
  'spark-flink': {
    claim: 'Spark 3.5 and Flink 1.13 run unchanged on offers, and outlast a killed leader',
    minutes: 5,
    isInRelease: true,
  },
  unchanged: {
    claim: 'Deployments, StatefulSets and Jobs keep their promises on a full, shared cluster',
    minutes: 6,
    isInRelease: true,
    defaultArgs: ['--stories', '20', '--from', '1'],
  },
  karpenter: {
    claim: 'The real Karpenter adds nodes for waiting work, and none for work without quota',
    minutes: 8,
    isInRelease: true,
  },
  training: {
    claim: 'The gangs of the real JobSet, LeaderWorkerSet, KubeRay and MPI controllers start whole',
    minutes: 8,
    isInRelease: true,
  },
  'new-machine': {
    claim: '`npm run up` and `npm test` do all their own set-up on a new Debian 13',
    minutes: 12,
    isInRelease: true,
  },
  guides: {
    claim: 'The commands of README.md, the guides, the tours and the runbooks work as written',
    minutes: 20,
    isInRelease: true,
  },
  postgres: {
    claim: 'The journal works behind PgBouncer, through a failover, and in each mode of TLS',
    minutes: 1,
    isInRelease: false,
  },
  platforms: {
    claim: "Mezzo works beside Windows and Fargate nodes, and with OpenShift's Prometheus",
    minutes: 2,
    isInRelease: false,
  },
  ipv6: {
    claim: 'The chart, a job and a framework work on a cluster that has only IPv6',
    minutes: 3,
    isInRelease: false,
  },
  restore: {
    claim: 'The operator notices that a real etcd was restored, and kills no task for a while',
    minutes: 5,
    isInRelease: false,
  },
  workqueue: {
    claim: 'examples/pool grows and shrinks the workers of the real Work Queue',
    minutes: 5,
    isInRelease: false,
  },
  ci: {
    claim: 'The two real Buildbot masters of examples/ci share the nodes by weight',
    minutes: 6,
    isInRelease: false,
  },
  'spark-restarts': {
    claim: 'Spark on offers retries a killed driver, and runs two submissions in cluster mode',
    minutes: 8,
    isInRelease: false,
  },
  spark: {
    claim: "Spark's Kubernetes backend keeps to its limit, and ends although it loses executors",
    minutes: 10,
    isInRelease: false,
  },
  yarn: {
    claim: 'examples/pool grows and shrinks the NodeManagers of the real YARN',
    minutes: 10,
    isInRelease: false,
  },
  kafka: {
    claim: 'examples/jobs/kafka.yaml loses no record in an update, a preemption or a drain',
    minutes: 10,
    isInRelease: false,
  },
  cassandra: {
    claim: 'examples/jobs/cassandra.yaml loses no record in an update, a preemption or a drain',
    minutes: 10,
    isInRelease: false,
  },
  opensearch: {
    claim: 'examples/jobs/opensearch.yaml loses no record in an update, a preemption or a drain',
    minutes: 10,
    isInRelease: false,
  },
  'node-alerts': {
    claim: 'The alerts about idle CPU, node agents and memory fire on a real node, and resolve',
    minutes: 10,
    isInRelease: false,
  },
  alerts: {
    claim: "The operator's metrics make its alerts fire in a real Prometheus, and resolve",
    minutes: 15,
    isInRelease: false,
  },
  soak: {
    claim: 'No task is lost and memory is flat, while each program is killed in turn',
    minutes: 63,
    isInRelease: false,
    defaultArgs: ['--minutes', '60'],
  },
} as const satisfies Record<string, DrillRow>;

export type DrillName = keyof typeof DRILLS;
