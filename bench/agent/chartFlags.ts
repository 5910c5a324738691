import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const CHART = fileURLToPath(
  new URL('../../charts/mezzo/templates/agent/daemonset.yaml', import.meta.url),
);

/** Returns the Node.js flags with which the chart starts a program by default. */
export function chartFlags(program: string): readonly string[] {
  const command = new RegExp(`command: \\[node, (.*)/app/${program}\\.mjs\\]`);
  const [, flags] = command.exec(readFileSync(CHART, 'utf8')) ?? [];
  if (flags === undefined) throw new Error(`${CHART} does not start /app/${program}.mjs`);
  return flags.split(/,\s*/).filter((flag) => flag !== '');
}
