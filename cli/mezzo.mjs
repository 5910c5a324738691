#!/usr/bin/env node
// Starts the command. A checkout runs the sources; an installed package runs the compiled files.
import { existsSync, readFileSync } from 'node:fs';
import module from 'node:module';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const near = (path) => new URL(path, import.meta.url);
const isCheckout = existsSync(near('main.ts'));
const { engines } = JSON.parse(readFileSync(near('../package.json'), 'utf8'));
/** Minimum Node version for running the sources (in a checkout) or the compiled files. */
const oldest = isCheckout ? '22.19' : engines.node.replace('>=', '');
const [major, minor] = process.version.slice(1).split('.').map(Number);
const [minMajor, minMinor] = oldest.split('.').map(Number);
const isTooOld = major < minMajor || (major === minMajor && minor < minMinor);

/**
 * Lets Node keep the code that it compiles. Its default folder is below the temporary folder, where
 * other users could plant code.
 */
function keepCompiledCode() {
  try {
    const cache = process.env['MEZZO_CACHE'] ?? join(homedir(), '.cache', 'mezzo');
    module.enableCompileCache(join(cache, 'compiled'));
  } catch {
    // Node is older than 22.8, or the user has no home folder.
  }
}

if (isCheckout && (isTooOld || !existsSync(near('../node_modules')))) {
  // Install the dependencies, which include a Node binary, and rerun this file with that binary.
  // `npm run up` does the same.
  process.argv.splice(2, 0, fileURLToPath(import.meta.url));
  await import(near('../local-cluster/bootstrap.mjs').href);
} else if (isTooOld) {
  process.stderr.write(
    `mezzo: this package needs Node ${oldest} or newer, and this is ${process.version}; install a newer one\n`,
  );
  process.exitCode = 1;
} else {
  keepCompiledCode();
  const { main } = await import(near(isCheckout ? 'main.ts' : '../lib/cli/main.js').href);
  process.exitCode = await main(process.argv);
}
