import { readdir, readFile } from 'node:fs/promises';
import { load } from 'js-yaml';
import { LABEL } from '../../../common/model/labels.ts';
import { GROUP } from '../../../common/schema/apiGroup.ts';
import { type Answer, type Call, type CommandEntry, UsageError } from '../command.ts';
import { packageFile } from '../packageFile.ts';
import { type Column, formatTable } from '../table.ts';
import { wrap } from '../terminal.ts';
import {
  type ClusterObject,
  decideHarms,
  type Harm,
  type InstalledCrd,
  REASONS,
  type Revision,
} from './decideHarms.ts';
import type { ReleasedFields } from './releasedFields.ts';

const COLUMNS: readonly Column<Harm>[] = [
  ['KIND', ({ kind }) => kind],
  ['NAME', ({ namespace, name }) => (namespace === undefined ? name : `${namespace}/${name}`)],
  ['HARM', ({ reason }) => reason],
  ['FIELDS', ({ fields }) => fields.join(', '), 'text'],
];

/** Reads the fields of a release, which may also be named by a longer form of its commit. */
export async function readRelease(name: string): Promise<ReleasedFields> {
  const files = await readdir(packageFile('cli/releases'));
  const known = files.map((file) => file.replace(/\.yaml$/, ''));
  const found = known.find((release) => name.startsWith(release));
  if (found === undefined)
    throw new UsageError(`there is no earlier release ${name}; use one of ${known.join(', ')}`);
  return load(await readFile(packageFile(`cli/releases/${found}.yaml`), 'utf8')) as ReleasedFields;
}

async function checkRollback({ cluster, args: [name = ''], style }: Call): Promise<Answer> {
  const release = await readRelease(name);
  const installed = await cluster.list<InstalledCrd>('customresourcedefinitions');
  const crds = installed.filter(({ spec }) => spec.group === GROUP);
  if (crds.length === 0)
    throw new Error('Mezzo is not installed on this cluster; use --context to select another one');
  const kinds = crds.map(({ metadata }) => metadata.name).join(',');
  const [revisions, ...lists] = await Promise.all([
    cluster.list<Revision>('controllerrevisions', '--all-namespaces', `--selector=${LABEL.jobUid}`),
    cluster.list<ClusterObject>(`${kinds},namespaces`, '--all-namespaces'),
    cluster.list<ClusterObject>('pods', '--all-namespaces', '--field-selector=spec.nodeName='),
  ]);
  const harms = decideHarms({ release, crds, revisions, objects: lists.flat() });
  const data = { release: name, harms };
  if (harms.length === 0)
    return { text: `${name} knows every kind and setting that this cluster uses`, data };
  const advice = [...new Set(harms.map(({ reason }) => reason))].map((reason) =>
    [`${reason}: ${REASONS[reason].effect}`, `Remedy: ${REASONS[reason].remedy}`]
      .flatMap((line) => wrap(line, style?.width ?? Infinity))
      .join('\n'),
  );
  return { text: [formatTable(COLUMNS, harms, style), ...advice].join('\n\n'), data, failed: true };
}

export const CHECK_ROLLBACK_COMMAND: CommandEntry = {
  usage: 'check-rollback <release>',
  does: 'lists what a rollback of Mezzo to an earlier release would harm, with remedies; exits with 1 if there is anything',
  run: checkRollback,
};
