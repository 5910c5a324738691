import type { FlagValues } from '../../../common/system/commandLine.ts';
import { matching, NAME } from '../../../common/system/flagTypes.ts';
import { DEFAULT_STAGE_CONFIG, type StageConfig } from '../platform/stage/stageConfig.ts';

const entriesIn = (list: string): readonly string[] => list.split(',').filter(Boolean);

export const STAGE_FLAGS = {
  'cluster-domain': {
    type: NAME,
    variable: 'MEZZO_CLUSTER_DOMAIN',
    default: DEFAULT_STAGE_CONFIG.clusterDomain,
    help: 'DNS domain of the cluster, for the aliases of stages.',
  },
  'stage-owner-role': {
    type: NAME,
    variable: 'MEZZO_STAGE_OWNER_ROLE',
    default: DEFAULT_STAGE_CONFIG.ownerRole,
    help: 'ClusterRole that the owner of a stage gets in its namespace.',
  },
  'stage-labels': {
    type: matching('KEY=VALUE', 'labels such as team=web,env=test', (given) =>
      entriesIn(given).every((entry) => /^[-\w./]+=[-\w.]*$/.test(entry)),
    ),
    variable: 'MEZZO_STAGE_LABELS',
    default: Object.entries(DEFAULT_STAGE_CONFIG.namespaceLabels)
      .map((pair) => pair.join('='))
      .join(','),
    help: 'Labels of the namespaces that are created for stages, separated by commas.',
  },
} as const;

export const stageConfigOf = (flags: FlagValues<typeof STAGE_FLAGS>): StageConfig => ({
  clusterDomain: flags.clusterDomain,
  ownerRole: flags.stageOwnerRole,
  namespaceLabels: Object.fromEntries(
    entriesIn(flags.stageLabels).map((entry) => entry.split('=') as [string, string]),
  ),
});
