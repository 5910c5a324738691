import {
  awaitStage,
  createStage,
  readBase,
  readStage,
  readyOf,
  stageMessage,
} from '../../../common/model/stages/createStage.ts';
import { DEFAULT_TTL } from '../../../common/model/stages/lifetime.ts';
import { planStage, type StagePlan, stageNameOf } from '../../../common/model/stages/planStage.ts';
import type { StageApi, StageManifest, Texts } from '../../../common/model/stages/types.ts';
import {
  type Answer,
  type Call,
  type CommandEntry,
  listOf,
  type Options,
  UsageError,
} from '../command.ts';
import { deadlineOf } from '../job/waitCommand.ts';
import { kubectl } from '../kubectl.ts';
import { printNote } from '../terminal.ts';
import { kubectlStageApi } from './kubectlStageApi.ts';

const DEFAULT_TIMEOUT = '5m';

const valuesOf = (options: Options, name: string): readonly string[] =>
  [options[name] ?? []].flat().map(String);

function pairsOf(options: Options, name: string, form: string): Texts {
  const pairs = new Map<string, string>();
  for (const pair of valuesOf(options, name)) {
    const [, key, value = ''] = /^([^=]+)=(.*)$/s.exec(pair) ?? [];
    if (key === undefined) throw new UsageError(`--${name} ${pair} is not ${form}`);
    if (pairs.has(key)) throw new UsageError(`--${name} names ${key} twice`);
    pairs.set(key, value);
  }
  return Object.fromEntries(pairs);
}

export const expiryText = ({ spec }: StageManifest): string =>
  spec.expiresAt === undefined ? 'never expires' : `expires at ${spec.expiresAt}`;

async function gatherPlan(
  api: StageApi,
  { cluster, args: [name = ''], options, now }: Call,
): Promise<StagePlan> {
  const images = pairsOf(options, 'set', 'JOB=IMAGE');
  const parameters = pairsOf(options, 'param', 'NAME=VALUE');
  const [from, role, ttl] = ['from', 'role', 'ttl'].map((option) => valuesOf(options, option)[0]);
  if (options['all'] === true && from === undefined) throw new UsageError('--all needs --from');
  const whoami = cluster.argsOf('auth', 'whoami', '--output=jsonpath={.status.userInfo.username}');
  const [owner, base] = await Promise.all([
    options['existing'] === true ? undefined : kubectl(whoami),
    from === undefined ? undefined : readBase(api, from),
  ]);
  const all = options['all'] === true ? (base?.jobs ?? []) : [];
  const copies = [...valuesOf(options, 'copy'), ...all.map(({ metadata }) => metadata.name)];
  const request = {
    name,
    owner,
    role,
    ttl,
    parameters,
    images,
    copies,
    secrets: valuesOf(options, 'secret'),
  };
  const existing = await readStage(api, stageNameOf(request));
  const plan = planStage(request, { base, existing, nowMs: now.getTime() });
  if (!plan.ok) throw new Error(plan.refusal);
  return plan.value;
}

function preview({ stage, inputs, withheld, others, jobs, notes }: StagePlan): Answer {
  const namespace = stage.metadata.name;
  const copies = [...others, ...jobs.map(({ job }) => job)].map((copy) => ({
    ...copy,
    metadata: { ...copy.metadata, namespace },
  }));
  const lines = [
    `${namespace} would be a stage that ${expiryText(stage)}`,
    ...[...inputs, ...copies.map(({ kind, metadata }) => ({ kind, ...metadata }))].map(
      ({ kind, name }) => `${kind} ${name} would be copied unless the stage has it`,
    ),
    ...withheld.map(({ name }) => `Secret ${name} would not be copied without --secret ${name}`),
    ...notes,
  ];
  return { text: lines.join('\n  '), data: listOf([stage, ...copies]) };
}

/** Reports the Secrets that the copies lack. Returns true if a task cannot start without one. */
async function reportSecrets(api: StageApi, { stage, withheld }: StagePlan): Promise<boolean> {
  const namespace = stage.metadata.name;
  let isBlocked = false;
  for (const secret of withheld) {
    if ((await api.find({ ...secret, namespace })) !== undefined) continue;
    printNote(
      `Secret ${secret.name} is not copied: repeat the command with --secret ${secret.name}, or create your own in namespace ${namespace}`,
    );
    isBlocked ||= !secret.isOptional;
  }
  return isBlocked;
}

async function run(call: Call): Promise<Answer> {
  const { cluster, options } = call;
  const untilMs = deadlineOf({
    ...call,
    options: { timeout: options['timeout'] ?? DEFAULT_TIMEOUT },
  });
  const api = kubectlStageApi(cluster, untilMs);
  const plan = await gatherPlan(api, call);
  if (options['dryRun'] === true) return preview(plan);
  for (const line of [...(await createStage(api, plan)), ...plan.notes]) printNote(line);
  const isBlocked = await reportSecrets(api, plan);
  const waits = options['wait'] !== false;
  const { name } = plan.stage.metadata;
  let reported = '';
  const stage = await awaitStage(api, name, (current) => {
    if (!waits || isBlocked || readyOf(current)?.status === 'True') return true;
    if (stageMessage(current) !== reported) printNote(stageMessage(current));
    reported = stageMessage(current);
    return false;
  });
  const isReady = readyOf(stage)?.status === 'True';
  return {
    text: `${name} is ${isReady ? 'ready' : 'not ready'}: ${stageMessage(stage)}\n  it ${expiryText(stage)}; use it with -n ${name}`,
    data: stage,
    failed: waits && !isReady,
  };
}

export const CREATE_COMMAND: CommandEntry = {
  usage: 'stage create <name>',
  does: 'creates the stage and namespace stage-NAME, copies jobs into it, and waits until it is ready; repeat it to add jobs or change images',
  options: [
    ['--from <base>', 'stage that provides all other services'],
    [
      '--set <job=image>',
      'copies the job with another image; JOB/CONTAINER=IMAGE if it has several containers',
      'repeatable',
    ],
    ['--copy <job>', 'copies the job with the image that it has', 'repeatable'],
    ['--all', 'copies every job'],
    ['--secret <name>', 'copies this Secret; no other is copied', 'repeatable'],
    ['--param <name=value>', 'sets a parameter', 'repeatable'],
    ['--role <path>', 'role to charge; defaults to the role that the base proposes'],
    [
      '--ttl <duration>',
      `lifetime, such as 8h, or never; default ${DEFAULT_TTL} with --from, else never`,
    ],
    ['--existing', 'uses the existing namespace NAME, which is never deleted'],
    ['--dry-run', 'shows what would be copied, and writes nothing'],
    ['--no-wait', 'returns once the copies are created'],
    ['--timeout <duration>', `maximum time to wait; default ${DEFAULT_TIMEOUT}`],
  ],
  run,
};
