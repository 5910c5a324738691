import { MESSAGE_OPTION } from '../cause.ts';
import type { Cluster } from '../cluster.ts';
import { type Call, type CommandEntry, listOf } from '../command.ts';
import { FILE_OPTIONS, manifestOf } from '../manifests.ts';
import type { JobObject, KubeObject } from '../objects.ts';
import { printNote } from '../terminal.ts';
import { decideManifestRequest } from './askedTemplate.ts';
import { isJob, resourceOf } from './findJob.ts';
import { overtakenStep } from './updateStep.ts';
import { deadlineOf, follow, resultText, TIMEOUT_OPTION } from './waitCommand.ts';

const isService = (object: KubeObject): object is JobObject =>
  isJob(object) && object.kind === 'ServiceJob';

/**
 * Writes what the applied template needs in order to go out, and returns the job. These fields are
 * not added to the manifest: the next `kubectl apply` would remove them, and so restart the job.
 */
async function askForTemplate(
  cluster: Cluster,
  { before, after }: { readonly before: JobObject | undefined; readonly after: JobObject },
  now: Date,
): Promise<JobObject> {
  const request = decideManifestRequest(before, after, now);
  if (request === undefined) return after;
  const { name, namespace } = after.metadata;
  const patch = { spec: { update: request.fields } };
  const job = await cluster.in(namespace).patch(resourceOf(after), name, patch);
  if (request.text !== undefined) printNote(`${name}: ${request.text}`);
  return job as JobObject;
}

async function update(call: Call) {
  const { cluster, now } = call;
  const untilMs = deadlineOf(call);
  const manifest = await manifestOf(call);
  const former = (await cluster.findIn(manifest)).filter(isService);
  const objects = await cluster.apply(manifest);
  const ended = await Promise.all(
    objects.filter(isService).map(async (after) => {
      const before = former.find(({ metadata }) => metadata.uid === after.metadata.uid);
      const asked = await askForTemplate(cluster, { before, after }, now);
      const result = await follow(cluster, asked, untilMs);
      return { ...result, ...overtakenStep(asked, result.job) };
    }),
  );
  const others = objects.filter((object) => !isService(object));
  return {
    text: [
      ...others.map(({ kind, metadata }) => `${kind} ${metadata.name} is applied`),
      ...ended.map(resultText),
    ].join('\n'),
    data: listOf([...others, ...ended.map(({ job }) => job)]),
    failed: ended.some(({ state }) => state !== 'done'),
  };
}

export const UPDATE_COMMAND: CommandEntry = {
  usage: 'job update',
  does: "applies a manifest and waits until the update has ended; also retries a template that failed or was rolled back; exit code 1 unless the manifest's template runs",
  options: [...FILE_OPTIONS, TIMEOUT_OPTION, MESSAGE_OPTION],
  run: update,
};
