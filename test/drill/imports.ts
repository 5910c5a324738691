import { readdir } from 'node:fs/promises';
import { join, resolve, sep } from 'node:path';
import { load } from 'js-yaml';
import type { JobManifest } from '../../cli/src/import/types.ts';
import { formatTable } from '../../cli/src/table.ts';
import { readUserFile } from '../../common/system/userFile.ts';
import { tryExec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { startTestCluster, type TestCluster } from '../../local-cluster/testCluster.ts';
import { installRelease } from '../../local-cluster/up/release.ts';
import { type Drill, type Finding, none } from './drill.ts';
import { describeJob, type ImportEntry, parseImportReport } from './importReport.ts';

/** A default image, because Mesos jobs often have none. */
const IMAGE = ['--image', 'registry.example/app:1'];
/** Arguments for `mezzo import`, keyed by the name of the input file's folder. */
const SYSTEMS: { readonly [folder: string]: readonly string[] } = {
  aurora: ['aurora', ...IMAGE],
  chronos: ['chronos', ...IMAGE],
  kubernetes: ['deployment'],
  marathon: ['marathon', ...IMAGE],
  singularity: ['singularity', ...IMAGE],
};

interface Imported {
  readonly file: string;
  readonly jobs: readonly JobManifest[];
  readonly said: readonly ImportEntry[];
}

export const imports: Drill = {
  judges: `all files below FOLDER/{${Object.keys(SYSTEMS).join(',')}} are imported, or refused with the reason, and an API server takes the jobs; EXPECTED.yaml lists them by file`,
  async run(say, args = []) {
    // npm changes to the package folder, so resolve paths against the original directory.
    const [folder, expected] = args.map((path) => resolve(process.env['INIT_CWD'] ?? '', path));
    if (folder === undefined)
      throw new Error('name a folder, such as npm run drill -- imports jobs; it has jobs/marathon');
    const imported: Imported[] = [];
    for (const file of await filesIn(folder)) imported.push(await importFile(folder, file));
    say(tableOf(imported));
    const cluster = await startTestCluster();
    try {
      await installRelease(cluster);
      return [
        ...judge(imported),
        none('jobs that the API server refuses', await refusedBy(cluster, imported)),
        ...(expected === undefined ? [] : [compare(imported, expected)]),
      ];
    } finally {
      await cluster.stop();
    }
  },
};

async function filesIn(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  return entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name).slice(folder.length + 1))
    .filter((file) => SYSTEMS[systemOf(file)] !== undefined)
    .toSorted();
}

const systemOf = (file: string): string => file.split(sep)[0] ?? '';

async function importFile(folder: string, file: string): Promise<Imported> {
  const mezzo = [join(REPOSITORY, 'cli/mezzo.mjs'), 'import', ...(SYSTEMS[systemOf(file)] ?? [])];
  const args = [...mezzo, file, '--output=json'];
  const { stdout, stderr } = await tryExec(process.execPath, args, { cwd: folder });
  // Standard output is empty for an unreadable file.
  const { items: jobs } = JSON.parse(stdout || '{"items":[]}') as {
    readonly items: readonly JobManifest[];
  };
  return { file, jobs, said: parseImportReport(stderr, file) };
}

/** Formats a table with one row per note. The file and the job appear in their first row only. */
function tableOf(imported: readonly Imported[]): string {
  const rows = imported.flatMap(({ file, said }) =>
    said.flatMap(({ about, notes }, job) =>
      (notes.length === 0 ? [''] : notes).map((note, line) => [
        job + line === 0 ? file : ' ',
        line === 0 ? about : ' ',
        note,
      ]),
    ),
  );
  const titles = ['FILE', 'WRITTEN', 'NO MATCH, OR WHY NOT'];
  return formatTable(
    titles.map((title, column) => [title, (row: readonly string[]) => row[column]]),
    rows,
  );
}

function judge(imported: readonly Imported[]): readonly Finding[] {
  const { length } = imported;
  const written = imported.filter(({ jobs }) => jobs.length > 0).length;
  const silent = imported.filter(({ said }) => said.length === 0);
  const unexplained = imported.flatMap(({ said }) =>
    said.filter(({ isWritten, notes }) => !isWritten && notes.length === 0),
  );
  return [
    {
      what: 'files that became jobs',
      seen: `${written} of ${length}`,
      right: 'some',
      isRight: written > 0,
    },
    none(
      'files that are neither taken nor refused by name',
      silent.map(({ file }) => file),
    ),
    none(
      'refusals without a reason',
      unexplained.map(({ about }) => about),
    ),
  ];
}

/** Submits all jobs to the API server as a dry run. */
async function refusedBy(
  cluster: TestCluster,
  imported: readonly Imported[],
): Promise<readonly string[]> {
  const listOf = (items: readonly object[]): string =>
    JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  const namespaces = new Set(
    imported.flatMap(({ jobs }) => jobs.flatMap(({ metadata }) => metadata.namespace ?? [])),
  );
  const made = [...namespaces].map((name) => ({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name },
  }));
  if (made.length > 0) await cluster.apply(listOf(made));
  const refused: string[] = [];
  for (const { file, jobs } of imported)
    if (jobs.length > 0)
      await cluster
        .kubectl(['apply', '--dry-run=server', '--filename=-'], listOf(jobs))
        .catch((error: unknown) => refused.push(`${file}: ${String(error).replaceAll('\n', ' ')}`));
  return refused;
}

/**
 * `path` is a YAML file that lists the expected jobs of each file, in the format of `describeJob`.
 */
function compare(imported: readonly Imported[], path: string): Finding {
  const expected = load(readUserFile(path)) as { readonly [file: string]: string[] } | undefined;
  const others = imported.flatMap(({ file, jobs }) => {
    const [is, was] = [jobs.map(describeJob), expected?.[file] ?? []].map((all) => all.join('; '));
    return is === was ? [] : `${file} (${is || 'nothing'}, not ${was || 'nothing'})`;
  });
  return none('files that became other jobs than expected', others);
}
