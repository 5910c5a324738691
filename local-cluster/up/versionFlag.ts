import { programVersion } from '../../common/system/programVersion.ts';

/** Prints the version and returns true if the arguments include `--version`. */
export function handleVersionFlag(args: readonly string[]): boolean {
  if (!args.includes('--version')) return false;
  process.stdout.write(`${programVersion()}\n`);
  return true;
}
