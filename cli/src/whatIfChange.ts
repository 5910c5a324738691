import { errorMessage } from '../../common/model/errorMessage.ts';
import { RECLAIM_POLICIES } from '../../common/model/sharing.ts';
import {
  type ChangePreview,
  type ClusterChange,
  type OperatorSettings,
  type PreviewRequest,
  policyKindOf,
} from '../../common/schema/changePreview.ts';
import { effectOf, nameOf } from '../../common/schema/http/whatIfKinds.ts';
import * as mezzo from '../../common/schema/mezzoKinds.ts';
import { type Call, listOf, type OptionEntry, type Options, UsageError } from './command.ts';
import { programFile, tooOldFor } from './continueAs.ts';
import { templatesIn } from './guest/tryWorkload.ts';
import { Inventory } from './inventory/inventory.ts';
import { sourceOf } from './manifests.ts';
import type { KubeObject } from './objects.ts';
import { asking, homeOf, OLD_OPERATOR } from './operator/askOperator.ts';
import { findLeader, settingsIn } from './operator/findOperator.ts';

export const CHANGE_OPTIONS: readonly OptionEntry[] = [
  ['--remove-node <name>', 'previews the loss of this node; may be repeated', 'repeatable'],
  ['--add-node <name>', 'previews one more node like this one; may be repeated', 'repeatable'],
  ['--reclaim <policy>', 'previews this policy of reclaim: Never, Guarantee or FairShare'],
  [
    '--role <path>',
    'with --reclaim: the role between whose children the policy applies; default: the top level',
  ],
];

const isOfUnknownKind = ({ apiVersion = '', kind }: KubeObject): boolean =>
  apiVersion.startsWith(`${mezzo.GROUP}/`) &&
  !Object.values(mezzo).some((ref) => typeof ref === 'object' && ref.kind === kind);

/** Returns what the flags and the manifest change, apart from workloads; undefined if nothing. */
export function changeIn(options: Options, written: readonly KubeObject[]) {
  const { reclaim, role, removeNode = [], addNode = [] } = options;
  const policy = RECLAIM_POLICIES.find((known) => known === reclaim);
  if (policy === undefined && (reclaim ?? role) !== undefined)
    throw new UsageError('--reclaim must be Never, Guarantee or FairShare');
  const [removeNodes, addNodes] = [removeNode as string[], addNode as string[]];
  const unknown = written.find(isOfUnknownKind);
  if (unknown !== undefined)
    throw new Error(`Mezzo has no such kind: ${nameOf(unknown)}; correct its kind or apiVersion`);
  const objects = written.filter(policyKindOf);
  if (!policy && objects.length + removeNodes.length + addNodes.length === 0) return undefined;
  const others = written
    .filter((each) => !policyKindOf(each) && (effectOf(each) ?? templatesIn(each)[0]))
    .map(nameOf);
  const sharing = policy && { reclaim: { policy, role: role as string | undefined } };
  return { objects, others, removeNodes, addNodes, ...sharing };
}

/** Runs the operator on a copy of the cluster, in this process. It only reads, and makes dry runs. */
export async function previewOnCopy(call: Call, written: ClusterChange): Promise<ChangePreview> {
  const obstacle = tooOldFor('a preview on a copy of the cluster', process.version);
  if (obstacle !== undefined) throw new Error(obstacle);
  const change = { ...written, ...(await tryOut(call, written)) };
  const operator = await settingsOf(call);
  const file = programFile({ source: 'sandbox/preview/previewChange.ts', bundle: 'preview' });
  const { previewChange } = (await import(file.href)) as {
    previewChange(this: void, request: PreviewRequest): Promise<ChangePreview>;
  };
  return await call.cluster.withReader((reader) => {
    const inventory = new Inventory(reader);
    const list: PreviewRequest['list'] = (...what) => inventory.list(...what);
    return previewChange({ change, operator, list, nowMs: Date.now });
  });
}

/** A dry run needs the permission to write, which the check of a pull request should not have. */
async function tryOut({ cluster, options }: Call, { objects }: ClusterChange) {
  if (objects.length === 0) return {};
  // An exported object has the uid and version that it had when it was read.
  const unset = { uid: undefined, resourceVersion: undefined };
  const items = objects.map((each) => ({ ...each, metadata: { ...each.metadata, ...unset } }));
  const text = JSON.stringify(listOf(items));
  try {
    return { objects: await cluster.tryOut({ file: '-', text, source: sourceOf(options) }) };
  } catch (cause) {
    const message = errorMessage(cause);
    if (/cannot (get|create|patch) resource/.test(message)) return { isAsWritten: true };
    throw new Error(`a dry run of the manifest fails: ${message}`, { cause });
  }
}

async function settingsOf(call: Call): Promise<OperatorSettings> {
  const leader = await findLeader(homeOf(call));
  if (typeof leader !== 'string') return settingsIn(leader);
  const ask = asking({ url: leader, absent: OLD_OPERATOR });
  return { shown: (await ask<{ flags: Record<string, string> }>('/flags')).flags };
}
