import type { Cluster } from '../cluster.ts';
import { type Call, type CommandEntry, listOf } from '../command.ts';
import { FILE_OPTIONS, manifestOf } from '../manifests.ts';
import type { JobObject, KubeObject } from '../objects.ts';
import { decideManifestRequest, withRequest } from './askedTemplate.ts';
import { differences, differenceText, fieldOf } from './differences.ts';
import { effectOf } from './effect.ts';
import { isJob } from './findJob.ts';
import { LAST_APPLIED } from './manifest.ts';

/** Returns the user-written parts of an object. */
function writtenIn(object: KubeObject): object {
  const { labels = {}, annotations = {} } = object.metadata;
  const written = { ...annotations, [LAST_APPLIED]: undefined };
  return { ...object, metadata: { labels, annotations: written }, status: undefined };
}

/** Describes the changes that applying one object would make, one per line. */
async function changeOf(cluster: Cluster, applied: KubeObject, now: Date): Promise<string> {
  const { kind, metadata, apiVersion = '' } = applied;
  // Include the API group, because built-in kinds have the same names.
  const [group = '', version] = apiVersion.split('/');
  const resource = version === undefined ? kind : `${kind}.${version}.${group}`;
  const name = `${resource}/${metadata.name}`;
  const [before] = await cluster.in(metadata.namespace).find<KubeObject>(name);
  const request = isJob(applied)
    ? decideManifestRequest(before as JobObject | undefined, applied, now)
    : undefined;
  const after = isJob(applied) ? withRequest(applied, request) : applied;
  const effect = isJob(after) ? `: ${effectOf(before as JobObject | undefined, after)}` : '';
  const title = `${kind} ${metadata.name}${effect}`;
  if (before === undefined) return isJob(after) ? title : `${title}: is new`;
  const fields = differences(writtenIn(before), writtenIn(after)).map((difference) =>
    kind === 'Secret' ? fieldOf(difference) : differenceText(difference),
  );
  // `kubectl apply` of an unchanged template writes nothing.
  const note = request?.text === undefined ? [] : [`with \`mezzo job update\`, ${request.text}`];
  return [title, ...note, ...(fields.length === 0 ? ['nothing changes'] : fields)].join('\n  ');
}

async function diff(call: Call) {
  const { cluster, now } = call;
  const objects = await cluster.tryOut(await manifestOf(call));
  const changes = await Promise.all(objects.map((object) => changeOf(cluster, object, now)));
  return { text: changes.join('\n'), data: listOf(objects) };
}

export const DIFF_COMMAND: CommandEntry = {
  usage: 'job diff',
  does: 'what `job update` would change with a manifest, and which instances would restart',
  options: FILE_OPTIONS,
  run: diff,
};
