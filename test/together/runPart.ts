import { filesOf, type Group } from './files.ts';

const PARTS = 2;

/**
 * Imports the tests of every second file in a group. Jest reloads all modules for each test file,
 * which takes longer than most tests, so running files together saves time. To run a single file:
 * jest --selectProjects unit PATH
 */
export async function runPart(group: Group, part: number): Promise<void> {
  const files = filesOf(group).joint.filter((_path, index) => index % PARTS === part - 1);
  for (const file of files) await import(`../../${file}`);
}
