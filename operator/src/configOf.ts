import type { Flags } from './flags.ts';
import { DEFAULT_CONFIG, leaseOf, type OperatorConfig } from './manager/operatorConfig.ts';
import { placeholderConfigOf } from './manager/placeholderFlags.ts';
import { stageConfigOf } from './manager/stageFlags.ts';
import type { FetcherConfig } from './tasks/fetcherContainer.ts';
import { DEFAULT_USER } from './tasks/shortTemplate.ts';

/** Derives the operator's settings from its flags. */
export function configOf(flags: Flags, identity: string): OperatorConfig {
  return {
    ...DEFAULT_CONFIG,
    identity,
    workSliceMs: DEFAULT_CONFIG.sliceMs,
    namespace: flags.namespace,
    offerTimeoutMs: flags.offerTimeoutSeconds * 1000,
    retentionMs: flags.retentionSeconds * 1000,
    maxKeptPods: flags.keptPods ?? defaultKeptPods(flags),
    sharing: {
      reclaim: flags.reclaim,
      afterMs: flags.reclaimAfterSeconds * 1000,
      minRunMs: flags.reclaimMinRunSeconds * 1000,
      ...(flags.halfLifeSeconds && { halfLifeMs: flags.halfLifeSeconds * 1000 }),
    },
    move: flags.move,
    lostAfterMs: flags.lostAfterSeconds * 1000,
    labelNodes: flags.labelNodes,
    expectsReports: !flags.withoutAgents,
    ...leaseOf(flags.leaseSeconds * 1000),
    quarantineMs: flags.quarantineSeconds * 1000,
    sizingWindowMs: flags.sizingWindowSeconds * 1000,
    updateWebhooks: flags.updateWebhooks,
    noticeWebhooks: flags.noticeWebhooks,
    topologyLevels: flags.topologyLevels,
    fairnessExclude: flags.fairnessExclude,
    deviceResources: flags.deviceResources,
    gangsOf: flags.gangsOf,
    placeholders: placeholderConfigOf(flags, flags.defaultTaskImage),
    stages: stageConfigOf(flags),
    priorityClasses: flags.priorityClasses,
    runner: runnerOf(flags),
    clusterPicksUser: flags.clusterPicksUser,
    volumes: { root: flags.volumeRoot, image: flags.volumeImage ?? flags.defaultTaskImage },
    frameworks: {
      defaultNamespace: flags.frameworkNamespace,
      forbiddenNamespaces: [flags.namespace, 'kube-system', 'kube-public', 'kube-node-lease'],
      defaultImage: flags.defaultTaskImage,
      ...(flags.fetcherImage === undefined
        ? {}
        : { fetcher: fetcherOf(flags.fetcherImage, flags) }),
      agentPorts: flags.agentPorts,
      agentPort: flags.agentMesosPort,
      runAsUser: flags.clusterPicksUser ? undefined : DEFAULT_USER,
      impersonate: flags.impersonate,
      advertised: {
        hostname: flags.advertiseIp,
        ip: flags.advertiseIp,
        port: flags.httpPort || flags.httpsPort,
      },
      heartbeatMs: 5_000,
      recoveryGraceMs: 60_000,
      reconcileQuietMs: 10_000,
    },
  };
}

/** An administrator who has shortened the retention wants ended Pods to go. */
const defaultKeptPods = ({ retentionSeconds }: Flags): number =>
  retentionSeconds * 1000 < DEFAULT_CONFIG.retentionMs ? 0 : DEFAULT_CONFIG.maxKeptPods;

const runnerOf = (flags: Flags): OperatorConfig['runner'] =>
  flags.fetcherImage === undefined
    ? undefined
    : { ...fetcherOf(flags.fetcherImage, flags), volume: flags.runnerVolume };

const fetcherOf = (
  image: string,
  { fetcherPullSecrets, fetchMaxBytes, fetchHosts }: Flags,
): FetcherConfig => ({
  image,
  pullSecrets: fetcherPullSecrets,
  maxBytes: fetchMaxBytes,
  ...(fetchHosts === undefined ? {} : { allowedHosts: fetchHosts }),
});
