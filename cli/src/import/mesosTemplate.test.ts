import { expect, test } from '@jest/globals';
import { importChronos } from './chronos.ts';
import { importMarathon } from './marathon.ts';
import { importSingularity } from './singularity.ts';

interface Program {
  readonly command?: string;
  readonly env?: { readonly [name: string]: string };
}

const choices = { role: '*', image: 'app:1' };
const now = new Date('2026-06-01T00:00:00Z');

/** Imports the same program from each source system. */
const SYSTEMS: { readonly [system: string]: (program: Program) => readonly string[] | undefined } =
  {
    marathon: ({ command, env }) =>
      importMarathon({ id: 'a', cmd: command, env }, choices)[0]?.notes,
    singularity: ({ command, env }) =>
      importSingularity(
        [
          { id: 'a', requestType: 'SERVICE' },
          { requestId: 'a', command, env },
        ],
        choices,
      )[0]?.notes,
    chronos: ({ command, env = {} }) => {
      const environmentVariables = Object.entries(env).map(([name, value]) => ({ name, value }));
      const job = { name: 'a', schedule: 'R1//PT1M', command, environmentVariables };
      return importChronos(job, choices, now)[0]?.notes;
    },
  };

const SAID: readonly (readonly [Program, string])[] = [
  [
    { command: 'cd $MESOS_SANDBOX && run ${HOST}' },
    'its command reads $MESOS_SANDBOX, $HOST, which',
  ],
  [
    { env: { DB_PASSWORD: 'x', apiKey: 'y', DB: 'pg://me:x@db' } },
    'can see DB_PASSWORD, apiKey, DB:',
  ],
  [{ env: { A: '$IN:1', B: '${IN}' } }, 'nothing fills in $IN in A, B:'],
  [{ env: { PATH: '/opt:$PATH' } }, 'nothing fills in $PATH in PATH:'],
  [{ env: { DB_PASSWORD: '$DB_PASSWORD' } }, 'nothing fills in $DB_PASSWORD'],
];

const NOT_SAID: readonly Program[] = [
  { command: 'HOST=$(hostname) run $HOST $HOME' },
  { command: 'run $HOST', env: { HOST: 'here' } },
  { env: { URL: 'http://$NAME/', NAME: 'web', MAX_TOKENS: '5', PASSWORD: '', PATTERN: 'a$b' } },
];

test.each(Object.keys(SYSTEMS))(
  'a job imported from %s gets one note for each problem with its variables',
  (system) => {
    for (const [program, said] of SAID)
      expect(SYSTEMS[system]?.({ command: 'run', ...program })).toEqual([
        expect.stringContaining(said),
      ]);
    for (const program of NOT_SAID)
      expect(SYSTEMS[system]?.({ command: 'run', ...program })).toEqual([]);
  },
);
