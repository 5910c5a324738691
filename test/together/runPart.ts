import { filesOf, type Group } from './files.ts';

const PARTS = 2;

/**
 * Takes in the tests of every other file of a group. Each test file that jest runs has the modules it needs loaded anew, which takes longer
 * than the tests of most: together they share them. One file alone: jest --selectProjects unit PATH
 */
export async function runPart(group: Group, part: number): Promise<void> {
  const files = filesOf(group).joint.filter((_path, index) => index % PARTS === part - 1);
  for (const file of files) await import(`../../${file}`);
}
