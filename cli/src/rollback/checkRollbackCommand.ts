import { readFile } from 'node:fs/promises';
import { load } from 'js-yaml';
import { LABEL } from '../../../common/model/labels.ts';
import { GROUP } from '../../../common/schema/apiGroup.ts';
import { type Answer, type Call, type CommandEntry, UsageError } from '../command.ts';
import {
  EARLIER_RELEASES,
  type EarlierRelease,
  findRelease,
  SHARED_VERSION,
  SHARING_RELEASES,
} from '../earlierReleases.ts';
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

function releaseNamed(name: string): EarlierRelease {
  const found = findRelease(name);
  if (found !== undefined) return found;
  const known = EARLIER_RELEASES.map(({ version }) => version).join(', ');
  throw new UsageError(`there is no earlier release ${name}; use one of ${known}`);
}

/** Reads the fields of a release, which is named by its version or its commit. */
export async function readRelease(name: string): Promise<ReleasedFields> {
  const file = packageFile(`cli/releases/${releaseNamed(name).commit}.yaml`);
  return load(await readFile(file, 'utf8')) as ReleasedFields;
}

/** What the user must check for an early release, because the cluster's objects do not show it. */
const cautionsFor = ({ version, commit, sign }: EarlierRelease): readonly string[] =>
  sign === undefined
    ? []
    : [
        `The releases ${SHARING_RELEASES} all call themselves ${SHARED_VERSION}, also in helm history. This answer is for ${version} (${commit}), whose CRDs have ${sign}; compare that with helm get manifest --revision N.`,
        'On a full cluster, delete the Deployment of the operator just before this rollback, or tasks are evicted to make room; see docs/reference/early-releases.md.',
      ];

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
  const named = releaseNamed(name);
  const cautions = cautionsFor(named);
  const data = { release: name, version: named.version, harms, cautions };
  const paragraph = (...lines: readonly string[]): string =>
    lines.flatMap((line) => wrap(line, style?.width ?? Infinity)).join('\n');
  const failed = harms.length > 0;
  const verdict = failed
    ? formatTable(COLUMNS, harms, style)
    : `${named.version} knows every kind and setting that this cluster uses`;
  const advice = [...new Set(harms.map(({ reason }) => reason))].map((reason) =>
    paragraph(`${reason}: ${REASONS[reason].effect}`, `Remedy: ${REASONS[reason].remedy}`),
  );
  const text = [verdict, ...advice, ...cautions.map((line) => paragraph(line))].join('\n\n');
  return { text, data, failed };
}

export const CHECK_ROLLBACK_COMMAND: CommandEntry = {
  usage: 'check-rollback <release>',
  does: 'lists what a rollback of Mezzo to an earlier release, such as 0.4.0, would harm, with remedies; exits with 1 if there is anything',
  run: checkRollback,
};
