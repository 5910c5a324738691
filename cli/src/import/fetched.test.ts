import { expect, test } from '@jest/globals';
import { importChronos } from './chronos.ts';
import { Fields } from './fields.ts';
import { importMarathon } from './marathon.ts';
import { importSingularity } from './singularity.ts';
import type { Converted } from './types.ts';

const choices = { role: '*', image: 'app:1' };
const uri = 'https://files.test/app.tar.gz';
const ENTER = 'cd "$MESOS_SANDBOX" || exit;';

const resultOf = ([converted]: readonly Converted[]) => ({
  template: new Fields(converted?.object?.spec).at('template').all(),
  notes: [...(converted?.problems ?? []), ...(converted?.notes ?? [])],
});
const marathon = (app: object) =>
  resultOf(importMarathon({ id: 'a', cmd: 'run', ...app }, choices));
const chronos = (job: object) =>
  resultOf(
    importChronos(
      { name: 'a', command: 'run', schedule: 'R1//PT1M', ...job },
      choices,
      new Date(0),
    ),
  );
const singularity = (deploy: object) =>
  resultOf(
    importSingularity(
      [
        { id: 'a', requestType: 'SERVICE' },
        { requestId: 'a', command: 'run', ...deploy },
      ],
      choices,
    ),
  );
const artifact = (more: object) =>
  singularity({ executorData: { externalArtifacts: [{ url: uri, ...more }] } });

test.each([
  ['uris of Marathon', marathon({ uris: [uri] }), {}],
  [
    'fetch of Marathon',
    marathon({ fetch: [{ uri, destPath: 'b', executable: true }] }),
    { outputFile: 'b', executable: true },
  ],
  ['uris of Chronos', chronos({ uris: [uri] }), {}],
  ['fetch of Chronos', chronos({ fetch: [{ uri }] }), {}],
  ['uris of Singularity', singularity({ uris: [{ uri, extract: false }] }), { extract: false }],
  [
    "an artifact's checksum",
    artifact({ md5sum: 'A'.repeat(32) }),
    { checksum: `md5:${'a'.repeat(32)}` },
  ],
  [
    "an artifact's folder",
    artifact({ filename: 'b.zip', targetFolderRelativeToTask: 'lib/' }),
    { outputFile: 'lib/b.zip', extract: false },
  ],
])('keeps %s, and starts the command in the sandbox', (_, { template, notes }, more) => {
  expect(template['fetch']).toEqual([{ uri, ...more }]);
  expect(template['command']).toEqual(['/bin/sh', '-c', `${ENTER} run`]);
  expect(notes.filter((note) => !note.includes('taskAppDirectory'))).toEqual([]);
});

test("a Docker app keeps its image's directory, and may read MESOS_SANDBOX", () => {
  const cmd = 'run $MESOS_SANDBOX/app';
  expect(marathon({ cmd, uris: [uri], container: { docker: { image: 'a:1' } } })).toMatchObject({
    template: { command: ['/bin/sh', '-c', cmd] },
    notes: [],
  });
});

test('a program without a shell and a health check start in the sandbox too', () => {
  const healthChecks = [{ protocol: 'COMMAND', command: { value: './check' } }];
  expect(
    marathon({ cmd: null, args: ['./run', 'a b'], uris: [uri], healthChecks }).template,
  ).toMatchObject({
    command: ['/bin/sh', '-c', `${ENTER} exec "$@"`, 'sh', './run', 'a b'],
    health: { command: ['/bin/sh', '-c', `${ENTER} ./check`] },
  });
});

test.each([
  ['docker.tar.gz contained registry credentials', marathon({ uris: ['file:///docker.tar.gz'] })],
  ["b is not downloaded (uri: 'hdfs:'", marathon({ uris: ['hdfs://a/b'] })],
  ['b is not downloaded (uri: a user or password', marathon({ uris: ['https://me:hunter2@a/b'] })],
  ['b.txz is downloaded but not unpacked', marathon({ uris: ['https://a/b.txz'] })],
  ['placeholder in the URL of b', marathon({ uris: ['https://a/$TAG/b'] })],
  ['fetch.sha1: unknown', marathon({ fetch: [{ uri, sha1: 'a' }] })],
  ['downloads its artifacts', marathon({ containers: [{ artifacts: [{ uri }] }] })],
  [
    'lib/app.tar.gz is downloaded but not unpacked',
    artifact({ targetFolderRelativeToTask: 'lib' }),
  ],
  ['add a cd to the command', artifact({})],
  ['must be sha256: or md5:', artifact({ md5sum: 'short' })],
  [
    'b is not downloaded: Mezzo has no S3',
    singularity({ executorData: { s3Artifacts: [{ filename: 'b' }] } }),
  ],
])('reports: %s', (note, result) => {
  expect(result.notes).toContainEqual(expect.stringContaining(note));
  expect(JSON.stringify(result)).not.toContain('hunter2');
});
