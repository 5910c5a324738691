import { IS_INSTALLED } from '../support/programs.ts';

/**
 * Returns the command line that the user types: `npm run up -- --name two` in a checkout,
 * `mezzo up --name two` when installed.
 */
export function calling(
  command: 'up' | 'down' | 'status',
  { name = 'mezzo', flags = '' }: { readonly name?: string; readonly flags?: string } = {},
  isInstalled = IS_INSTALLED,
): string {
  const all = [flags, name === 'mezzo' ? '' : `--name ${name}`].filter((part) => part !== '');
  const words = isInstalled || all.length === 0 ? all : ['--', ...all];
  return [isInstalled ? 'mezzo' : 'npm run', command, ...words].join(' ');
}
