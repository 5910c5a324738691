import { posix } from 'node:path';
import { fetchItemOf, type WantedFile } from '../../../common/model/fetchItem.ts';
import { Fields, textOf } from './fields.ts';
import { compact, type Findings } from './types.ts';

/** Matches the files that Mesos agents used to log in to registries. */
const LOGIN = /^(docker.*\.(tar|tar\.gz|tgz)|\.?dockercfg|\.?docker)$/;
const PLACEHOLDER = /\$\{?[A-Z]|\{\{/;

/**
 * Reads the lists `uris` and `fetch`. Each file is a URL, or an object with the fields of Mesos.
 */
export function urisOf(job: Fields, findings: Findings): readonly WantedFile[] {
  return ['uris', 'fetch', 'storeUrls'].flatMap((field) =>
    job.list(field).flatMap((entry, index) => {
      const uri = textOf(entry);
      if (uri !== undefined) return fetchable({ uri }, findings);
      const file = job.objects(field)[index] ?? new Fields({});
      if (file.isTrue('cache')) findings.note('cache: each task downloads its files itself');
      const wanted = {
        uri: file.text('uri') ?? '',
        outputFile: file.text('destPath') || file.text('outputFile') || undefined,
        extract: file.flag('extract') === false ? false : undefined,
        executable: file.isTrue('executable') || undefined,
      };
      return fetchable(wanted, findings);
    }),
  );
}

/** The folder is a setting of the executor on each agent, so a deploy does not name it. */
const APP_FOLDER =
  "Singularity's executor ran the command in its taskAppDirectory: if the artifacts fill that folder, add a cd to the command";

const OTHER_ARTIFACTS = {
  embeddedArtifacts: 'put its content into a ConfigMap, and name that in template.volumes',
  s3Artifacts:
    'Mezzo has no S3 credentials; add an https URL of it to template.fetch, with its md5sum as checksum',
  s3ArtifactSignatures:
    'Mezzo verifies no signatures; give the signed file a checksum in template.fetch',
};

/**
 * Reads the artifacts of Singularity's executor, which unpacks only `.tar.gz`.
 * Source: Singularity, `SingularityExecutorArtifactFetcher`.
 */
export function artifactsOf(executor: Fields, findings: Findings): readonly WantedFile[] {
  for (const [field, advice] of Object.entries(OTHER_ARTIFACTS))
    for (const artifact of executor.list(field))
      findings.note(
        `${new Fields(artifact).text('filename') ?? field} is not downloaded: ${advice}`,
      );
  return executor.list('externalArtifacts').flatMap((entry) => {
    const artifact = new Fields(entry);
    const uri = artifact.text('url') ?? '';
    const name = artifact.text('filename') ?? nameOf(uri);
    const folder = artifact.text('targetFolderRelativeToTask') ?? '';
    const path = posix.join(posix.isAbsolute(folder) ? '' : folder, name);
    const md5 = artifact.text('md5sum')?.toLowerCase();
    const isArchive = name.endsWith('.tar.gz');
    if (isArchive && path !== name) findings.note(notUnpacked(path));
    if (isArchive || path !== name) findings.note(APP_FOLDER);
    if (artifact.has('filesize') && !md5)
      findings.note(`the size of ${name} is not checked: give it a checksum in template.fetch`);
    if (artifact.isTrue('isArtifactList') || artifact.isTrue('artifactList'))
      findings.note(`the files that ${name} lists are not downloaded: add them to template.fetch`);
    const wanted = {
      uri,
      outputFile: path === nameOf(uri) ? undefined : path,
      extract: isArchive && path === name ? undefined : false,
      checksum: md5 ? `md5:${md5}` : undefined,
    };
    return fetchable(wanted, findings);
  });
}

const notUnpacked = (name: string): string =>
  `${name} is downloaded but not unpacked: unpack it in the command`;

/** Returns the file if the fetcher can get it. Otherwise adds a note. */
function fetchable(file: WantedFile, findings: Findings): readonly WantedFile[] {
  const name = nameOf(file.uri);
  const leftOut = (note: string): readonly WantedFile[] => {
    findings.note(note);
    return [];
  };
  const item = fetchItemOf(file);
  if (LOGIN.test(name)) {
    const advice = 'create a pull secret and name it in template.imagePullSecrets';
    if (!item.ok) return leftOut(`${name} contained registry credentials: ${advice}`);
    findings.note(
      `if ${name} contains registry credentials, remove it from template.fetch, ${advice}`,
    );
  }
  if (PLACEHOLDER.test(file.uri))
    findings.note(`nothing fills in the placeholder in the URL of ${name}: write the value`);
  if (item.ok) return [compact(file)];
  const { field, message } = item.refusal;
  if (field !== 'extract')
    return leftOut(
      `${name} is not downloaded (${field}: ${message}): put it into the image, or add it to template.fetch in a supported form`,
    );
  findings.note(notUnpacked(name));
  return [compact({ ...file, extract: false })];
}

/** Returns only the file name, because the rest of the URL may contain a password. */
const nameOf = (uri: string): string =>
  uri
    .replace(/\/\/[^/]*@/, '//')
    .replace(/[?#].*$/, '')
    .replace(/^.*\/(?=.)/, '');
