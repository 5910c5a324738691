import { filesOf, type Group } from './files.ts';

/** The number of files in this folder that share each group. */
const PARTS = { quick: 2, slow: 2, simulation: 4 } as const satisfies Record<Group, number>;

/**
 * Imports the tests of one part of a group's files. Jest reloads all modules for each test file,
 * which takes longer than most tests, so running files together saves time. To run a single file:
 * jest --selectProjects unit PATH
 */
export async function runPart(group: Group, part: number): Promise<void> {
  const files = filesOf(group).joint.filter((_path, index) => index % PARTS[group] === part - 1);
  for (const file of files) await import(`../../${file}`);
}
