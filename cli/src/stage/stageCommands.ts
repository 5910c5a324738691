import {
  findStage,
  readStage,
  readyOf,
  stageWarnings,
} from '../../../common/model/stages/createStage.ts';
import {
  DEFAULT_TTL,
  deletionEffect,
  deletionFault,
  extendedExpiry,
} from '../../../common/model/stages/lifetime.ts';
import { withStagePrefix } from '../../../common/model/stages/names.ts';
import type { StageManifest } from '../../../common/model/stages/types.ts';
import type { CommandEntry } from '../command.ts';
import { listing } from '../listing.ts';
import { withoutKind } from '../reference.ts';
import { inScope } from '../scope.ts';
import { type Column, since } from '../table.ts';
import { CREATE_COMMAND, expiryText } from './createCommand.ts';
import { kubectlStageApi, RESOURCES } from './kubectlStageApi.ts';

function timeLeft({ spec: { expiresAt } }: StageManifest, now: Date): string {
  if (expiresAt === undefined) return 'never';
  const end = new Date(expiresAt);
  const hours = Math.floor((end.getTime() - now.getTime()) / 3_600_000);
  if (hours >= 48) return `in ${Math.floor(hours / 24)}d${hours % 24}h`;
  return end <= now ? 'expired' : `in ${since(now.toISOString(), end)}`;
}

const columns = (now: Date): readonly Column<StageManifest>[] => [
  ['NAME', ({ metadata }) => metadata.name],
  ['BASE', ({ spec }) => spec.base],
  ['OWNER', ({ spec }) => spec.owner],
  ['ROLE', ({ spec }) => spec.role],
  ['STATE', (stage) => readyOf(stage)?.reason],
  ['EXPIRES', (stage) => timeLeft(stage, now)],
  ['OVERRIDES', ({ status }) => status?.overridden?.join(',')],
];

export const STAGE_COMMANDS: readonly CommandEntry[] = [
  CREATE_COMMAND,
  {
    usage: 'stage list',
    does: 'shows all stages, and for each one that is not ready, the reason',
    isDefault: true,
    ...listing([], async ({ cluster, options }) => {
      const objects = await cluster.list<StageManifest>(RESOURCES.Stage, ...inScope(options));
      const none = options['selector']
        ? 'no stages'
        : 'there are no stages; `mezzo stage create NAMESPACE --existing` shares a namespace';
      return { objects, columns, none, details: () => [objects.flatMap(stageWarnings).join('\n')] };
    }),
  },
  {
    usage: 'stage extend <name>',
    does: 'postpones the expiry of a stage',
    options: [
      ['--ttl <duration>', `lifetime from now, such as 8h, or never; default ${DEFAULT_TTL}`],
    ],
    run: async ({ cluster, args: [name = ''], options, now }) => {
      const stage = await findStage(kubectlStageApi(cluster), withoutKind('Stage', name));
      const expiry = extendedExpiry(stage, String(options['ttl'] ?? DEFAULT_TTL), now.getTime());
      if (!expiry.ok) throw new Error(expiry.refusal);
      const patch = { spec: { expiresAt: expiry.value ?? null } };
      const data = (await cluster.patch(
        RESOURCES.Stage,
        stage.metadata.name,
        patch,
      )) as StageManifest;
      return { text: `${stage.metadata.name} ${expiryText(data)}`, data };
    },
  },
  {
    usage: 'stage delete <name>',
    does: 'deletes a stage and what was created for it, unless it is the base of another',
    run: async ({ cluster, args }) => {
      const name = withoutKind('Stage', args[0] ?? '');
      const api = kubectlStageApi(cluster);
      const stage = await findStage(api, name);
      const prefixed = withStagePrefix(name);
      if (stage.metadata.name !== prefixed && (await readStage(api, prefixed)) !== undefined)
        throw new Error(
          `both ${name} and ${prefixed} exist; write ${prefixed}, or use \`kubectl delete ${RESOURCES.Stage} ${name}\``,
        );
      const fault = deletionFault(stage);
      if (fault !== undefined) throw new Error(fault);
      await cluster.remove(RESOURCES.Stage, stage.metadata.name);
      return { text: `${stage.metadata.name} is deleted: ${deletionEffect(stage)}`, data: stage };
    },
  },
];
