import { expect, test } from '@jest/globals';
import { commandWords } from './command.ts';
import { COMMANDS } from './commands.ts';
import { createProgram } from './program.ts';
import { READERS, SUMMARIES } from './readers.ts';

const WORDS = Object.values(READERS).flat();
const mezzo = createProgram(() => undefined).configureOutput({ getOutHelpWidth: () => 100 });

test('every command has exactly one reader in READERS, and a line in SUMMARIES', () => {
  const words = new Set(COMMANDS.map((entry) => commandWords(entry)[0] ?? ''));
  expect(WORDS.toSorted()).toEqual([...words].toSorted());
  expect(WORDS.filter((word) => SUMMARIES[word] === undefined)).toEqual([]);
});

test('the help lists the commands by reader, one line each, on one screen of 100 columns', () => {
  const help = mezzo.helpInformation();
  for (const [heading, words] of Object.entries(READERS)) {
    const lines = words.map((word) => ` ${word} ${SUMMARIES[word]}\n`);
    expect(help.replaceAll(/ +/g, ' ')).toContain(`${heading}:\n${lines.join('')}`);
  }
  expect(help.split('\n').length).toBeLessThanOrEqual(45);
  expect(help).not.toMatch(/.{101}/);
});

test('the help of a command has its long text, and that of a group has the arguments', () => {
  const helpOf = (word: string) =>
    mezzo.commands.find((command) => command.name() === word)?.helpInformation();
  expect(helpOf('usage')).toContain('spreadsheet');
  expect(helpOf('job')).toContain('why [options] <job>');
});
