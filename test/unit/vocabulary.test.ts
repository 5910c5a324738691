import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parseSync } from '@swc/core';

const ROOT = join(import.meta.dirname, '../..');

/** Words of the code that users do not read. As a part of a key or a path, they are names. */
const WORDS_OF_THE_CODE =
  /(?<![\w./-])(?:[Gg]uests?|[Rr]oom|[Ss]tand-ins?|[Pp]ast use|[Ss]uccessors?)(?![\w/-]|[.:]\w)/;

/** Matches "agent" as a noun for a node. "Node agent", commands and fields have no such article. */
const AGENT_FOR_NODE =
  /\b(?:an|no|the|its|one|each|every|another|other|only|matching|live|all|several|\d+) agents?\b(?![.:/-]\w)/;

/** These files word the answers of Mesos's APIs, or the kill reason that 0.7.0 compares after a rollback. */
const SAYS_AGENT =
  /^(?:operator\/src\/(?:mesosAdmin\/|offers\/decideAdmittedFit|allocator\/offerBook)|common\/explain\/(?:stops|storedPhrases))/;

/** The outlines of the reference list names of fields. */
const NO_MESSAGES = ['**/node_modules', '**/*.test.ts', '**/*.d.ts', 'tools/generate/outlines.ts'];

interface Text {
  readonly file: string;
  readonly text: string;
}

const filesIn = (pattern: string): readonly string[] =>
  globSync(pattern, { cwd: ROOT, exclude: NO_MESSAGES });

const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');

/** Returns the strings, the parts of templates and the texts of JSX in a syntax tree. */
function literalsIn(node: unknown): readonly string[] {
  if (typeof node !== 'object' || node === null) return [];
  const { type = '', raw = '' } = node as { readonly type?: string; readonly raw?: string };
  return ['StringLiteral', 'TemplateElement', 'JSXText'].includes(type)
    ? [raw]
    : Object.values(node).flatMap(literalsIn);
}

/** A literal of a single word is a key or a state, and no message. */
const messagesOfSources = (): readonly Text[] =>
  filesIn('{agent-daemonset,cli,client,common,console,operator,tools}/**/*.{ts,tsx}').flatMap(
    (file) => {
      const source = read(file);
      // Parsing takes most of the time, and most files have none of the words outside comments.
      const code = source.replaceAll(/^\s*(?:\/\/|\/?\*).*$/gm, '');
      if (!WORDS_OF_THE_CODE.test(code) && !AGENT_FOR_NODE.test(code)) return [];
      return literalsIn(parseSync(source, { syntax: 'typescript', tsx: file.endsWith('x') }).body)
        .filter((text) => /\s/.test(text))
        .map((text) => ({ file, text }));
    },
  );

/** Users read the comments of values.yaml, but not those of the templates and the rules. */
const linesOfChart = (): readonly Text[] =>
  filesIn('charts/mezzo/{*.yaml,files/rules.yaml,files/dashboards/*,templates/**/*.*}').flatMap(
    (file) =>
      read(file)
        .replaceAll(/\{\{-? ?\/\*[\s\S]*?\*\/ ?-?\}\}/g, '')
        .split('\n')
        .filter((line) => file.endsWith('values.yaml') || !/^\s*#/.test(line))
        .map((line) => ({ file, text: line.replaceAll(/^\s*\w+:|"\w+"/g, '') })),
  );

const texts = [...messagesOfSources(), ...linesOfChart()];

test('no message says guest, room, stand-in, past use or successor', () => {
  expect(texts.length).toBeGreaterThan(1000);
  expect(texts.filter(({ text }) => WORDS_OF_THE_CODE.test(text))).toEqual([]);
});

test('no message calls a node an agent, except in the APIs of Mesos', () => {
  const ours = texts.filter(({ file }) => !SAYS_AGENT.test(file));
  expect(ours.filter(({ text }) => AGENT_FOR_NODE.test(text))).toEqual([]);
});
