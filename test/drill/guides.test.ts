import { tmpdir } from 'node:os';
import { expect, test } from '@jest/globals';
import { NOTES } from './guideNotes.ts';
import { commandsIn } from './guidePage.ts';
import { GuideShell } from './guideShell.ts';
import { faultOf, type Notes, readingsOf, stepsOf } from './guideSteps.ts';
import { planned } from './guides.ts';

const block = (language: string, ...lines: readonly string[]): string =>
  ['```' + language, ...lines, '```'].join('\n');
const textsIn = (page: string): readonly string[] => commandsIn(page).map(({ text }) => text);

test("the drill's plan covers every guide page to its end, and each page contains everything that its drill notes refer to", () => {
  const read = planned().flatMap(({ readings }) => readings);
  expect(new Set(read.map(({ page }) => page))).toEqual(new Set(Object.keys(NOTES)));
  for (const { page, steps } of read) expect([page, steps.length]).not.toEqual([page, 0]);
});

test('extracts the commands of a shell block with their line numbers and without comments', () => {
  const here = ["kubectl apply -f - <<'YAML'", 'kind: Role', '', '# none', 'YAML'];
  const loop = ['kubectl get pods |', '  while read -r name; do', '    echo $name', '  done'];
  const lines = ['# first', 'git pull     # it is old', '', ...here, ...loop, 'kubectl get sj'];
  const page = `# Top\n\n## Try it\n\n${block('sh', ...lines)}\n${block('yaml', 'a: 1')}`;
  expect(commandsIn(page)).toEqual([
    { line: 7, section: 'Try it', text: 'git pull', shows: [], finds: false },
    { line: 9, section: 'Try it', text: here.join('\n'), shows: [], finds: false },
    { line: 14, section: 'Try it', text: loop.join('\n'), shows: [], finds: false },
    { line: 18, section: 'Try it', text: 'kubectl get sj', shows: [], finds: true },
  ]);
});

test('extracts commands and their expected output from a table', () => {
  const page = [
    '| `kubectl get` | shows |',
    '|---|---|',
    '| `kubectl get sj` | the columns `REASON` and `WHY`, or `ROLE` |',
    '| `spec.role` | |',
    '',
    '| you see | do |',
    '|---|---|',
    '| `USED` columns of `kubectl get mrole` are empty | `kubectl get events`: `Lost`, `Killed`; `helm list` |',
  ].join('\n');
  expect(commandsIn(page).map(({ text, shows }) => [text, shows])).toEqual([
    ['kubectl get sj', [['REASON'], ['WHY', 'ROLE']]],
    ['kubectl get mrole', [['USED']]],
    ['kubectl get events', [['Lost', 'Killed', 'helm list']]],
    ['helm list', []],
  ]);
});

test("extracts commands from prose only if the page's drill notes set inProse", () => {
  const page = 'Run `kubectl get sj`, read `spec.role`, then `mezzo cron run a`.';
  expect(commandsIn(page)).toEqual([]);
  expect(commandsIn(page, { inProse: true }).map(({ text, finds }) => [text, finds])).toEqual([
    ['kubectl get sj', true],
    ['mezzo cron run a', false],
  ]);
});

test.each([
  ['echo a | grep b', true],
  ['false | grep b', false],
  ['false', false],
])(
  'a command that is allowed to print no results must still exit successfully: %s',
  async (command, works) => {
    const notes = { commands: { [command]: { findsNothing: 'nothing is broken' } } };
    const shell = new GuideShell(tmpdir(), process.env);
    const [step] = stepsOf('page', block('sh', command), notes);
    const { code } = await shell.run(step?.runs ?? '').finally(() => shell.close());
    expect(code === 0).toBe(works);
  },
);

test('an output block belongs to the preceding command, and indented lines continue the previous line', () => {
  const output = block('text', 'Message: 4 of 50 run,', '   46 wait', 'Reason: Pending');
  const [first, second] = commandsIn(
    `${block('sh', 'git log', 'kubectl describe sj a')}\n${output}`,
  );
  expect(first?.shows).toEqual([]);
  expect(second?.shows).toEqual([['Message: 4 of 50 run,\n   46 wait'], ['Reason: Pending']]);
});

const PAGE = block('sh', 'export TOKEN=a', 'kubectl drain NODE', 'helm install x', 'unset TOKEN');

test("a page's drill notes can fill in placeholders, add setup commands, and replace commands", () => {
  const values = { NODE: "node-1 '$&'" };
  const runs = (commands: NonNullable<Notes['commands']>): readonly string[] =>
    stepsOf('page', PAGE, { values, commands }).map((step) => step.runs);
  const [set, drain, install, unset] = textsIn(PAGE.replace('NODE', () => values.NODE));
  expect(runs({})).toEqual([set, drain, install, unset]);
  expect(runs({ 'helm…': { first: 'ls' } })).toEqual([set, drain, 'ls', install, unset]);
  expect(runs({ 'helm…': { why: 'no', instead: 'ls' } })).toEqual([set, drain, 'ls', unset]);
  expect(runs({ 'helm install x': { why: 'no' } })).toEqual([set, drain, unset]);
});

test('throws if a placeholder has no value or a drill note matches nothing on the page', () => {
  const notes = {
    values: { NAME: 'a' },
    commands: { helm: { why: 'no' } },
    leftOut: { End: 'no' },
  };
  expect(() => stepsOf('page', PAGE, notes)).toThrow(
    [
      'page has no "End" any more; remove it from the notes',
      'page has no "NAME" any more; remove it from the notes',
      'page has no "helm" any more; remove it from the notes',
      'page:3: NODE has no value; add it to the notes',
    ].join('\n'),
  );
});

test('the run of a page can stop at a heading and resume from there later', () => {
  const text = `# A\n${block('sh', 'ls a')}\n# B\n${block('sh', 'ls b')}`;
  const read = (...reads: readonly (readonly [string, string?])[]): unknown =>
    readingsOf([{ reads }], () => stepsOf('page', text, {})).flatMap(({ readings }) =>
      readings.map(({ page, steps }) => [page, ...steps.map((step) => step.runs)]),
    );
  expect(read(['x', 'B'], ['y'], ['x'])).toEqual([
    ['x', 'ls a'],
    ['y', 'ls a', 'ls b'],
    ['x', 'ls b'],
  ]);
  expect(() => read(['x', 'C'])).toThrow('x has no commands below a heading "C"');
  expect(() => read(['x', 'B'])).toThrow('nobody reads x from line 7 on');
});

const LACKS = 'none of 2 nodes fits\n  (nearest: node-1, which lacks 550m cpus)';

test.each<[string, string | undefined, Partial<Parameters<typeof faultOf>[0]>, string, number?]>([
  ['a command that fails has its exit code', 'exit code 1', {}, 'a', 1],
  ['a command may say nothing', undefined, {}, ''],
  ['one that has to find something may not', 'it finds nothing', { finds: true }, '\n'],
  [
    'nor may it find no objects',
    'it finds nothing',
    { finds: true },
    'No resources found in default namespace.',
  ],
  ['a list is something', undefined, { finds: true }, 'NAME\nno-task'],
  [
    'amounts, spaces and capitals may differ from the page',
    undefined,
    { shows: [[LACKS], ['REASON']] },
    'Reason:  None of 2 nodes fits (nearest: node-2, which lacks 1 cpus)',
  ],
  ['sizes and ages may differ too', undefined, { shows: [['web 0 13s']] }, 'web 64Mi 2m3s'],
  ['one of two texts is enough', undefined, { shows: [['Lost', 'Killed']] }, 'Killed'],
  [
    'none of them is a fault',
    'it does not show Lost or Killed',
    { shows: [['Lost', 'Killed']] },
    'Done',
  ],
])('%s', (_what, fault, step, output, code = 0) => {
  expect(faultOf({ shows: [], finds: false, ...step }, { code, output })).toBe(fault);
});

test('the shell keeps variables between commands, and a failure inside a pipeline fails the command', async () => {
  const shell = new GuideShell(tmpdir(), process.env);
  try {
    expect(await shell.run("A='it'\"'s\" # set")).toEqual({ code: 0, output: '' });
    expect(await shell.run("cat <<'END'\n$A\nEND\necho $A")).toEqual({
      code: 0,
      output: "$A\nit's\n",
    });
    expect(await shell.run('false | cat')).toEqual({ code: 1, output: '' });
    expect((await shell.run('if')).code).not.toBe(0);
    expect(await shell.run('exit 3')).toEqual({ code: undefined, output: '' });
    expect(shell.isOpen).toBe(false);
  } finally {
    shell.close();
  }
});
