import { expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { commandWords } from '../../cli/src/command.ts';
import { COMMANDS } from '../../cli/src/commands.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { KIND_TABLE } from '../../common/schema/kindTable.ts';
import { laterSettingsOf } from '../../common/schema/laterSettings.ts';
import { schemaFaultOf } from '../../common/schema/schemaFault.ts';
import { parseFlags } from '../../operator/src/flags.ts';
import { generatedFiles } from './files.ts';
import { MANIFESTS, OUTLINES } from './outlines.ts';

const FILES = generatedFiles();
const textOf = (page: string): string =>
  FILES.find(({ path }) => path === `docs/reference/${page}.md`)?.text ?? '';
const exampleOf = (page: string): string => /```\w+\n([^`]+)```/.exec(textOf(page))?.[1] ?? '';

// test/integration/crds also gives these manifests to an API server, which checks the CEL rules.
test.each([...MANIFESTS.keys()])('the example of %s is valid and has no unknown field', (page) => {
  const object = load(exampleOf(page)) as KubeObject;
  const entry = KIND_TABLE.find(({ ref }) => ref.kind === object.kind);
  if (entry === undefined) throw new Error(`no kind ${object.kind}`);
  expect(object.apiVersion).toBe(`${entry.ref.group}/${entry.ref.version}`);
  expect(Object.keys(object)).toEqual(['apiVersion', 'kind', 'metadata', 'spec']);
  expect(laterSettingsOf(entry, object)?.settings).toBeUndefined();
  expect(schemaFaultOf(entry, object)).toBeUndefined();
});

test.each(Object.entries(OUTLINES))(
  '%s has at most ten usual fields, and every field of its outline exists',
  (page, { usual, bookkeeping = [] }) => {
    expect(usual.length).toBeLessThanOrEqual(10);
    const lines = [
      ...usual.map((path) => `| \`${path}\` |`),
      ...bookkeeping.map((path) => `- \`${path}\`:`),
    ];
    expect(lines.filter((line) => !textOf(page).includes(line))).toEqual([]);
  },
);

test.each(['agent', 'framework', 'podset', 'reasons', 'mezzo'])(
  'the example of %s uses commands and kinds that exist',
  (page) => {
    const known = [
      ...COMMANDS.map((entry) => `mezzo ${commandWords(entry).join(' ')} `),
      ...KIND_TABLE.flatMap(({ shortName }) => [
        `kubectl get ${shortName} `,
        `kubectl describe ${shortName} `,
      ]),
    ];
    const lines = exampleOf(page).trim().split('\n');
    expect(lines.filter((line) => !known.some((start) => `${line} `.startsWith(start)))).toEqual(
      [],
    );
  },
);

test('the operator accepts the flags in the example', () => {
  const { operator } = load(exampleOf('flags')) as { operator: { extraArgs: string[] } };
  expect(parseFlags(['--namespace', 'mezzo', ...operator.extraArgs])).toMatchObject({ ok: true });
});

test('the query in the example uses metrics that exist', () => {
  const names = exampleOf('metrics').match(/mezzo_\w+/g) ?? [];
  expect(names).not.toEqual([]);
  expect(names.filter((name) => !textOf('metrics').includes(`| \`${name}\` |`))).toEqual([]);
});
