import { programVersion } from '../../common/system/programVersion.ts';

/** Prints the version if `--version` is among the arguments; otherwise false. */
export function saysVersion(args: readonly string[]): boolean {
  if (!args.includes('--version')) return false;
  process.stdout.write(`${programVersion()}\n`);
  return true;
}
