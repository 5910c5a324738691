import { existsSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { startServer } from '../../common/http/server.ts';
import { runCommand } from '../../common/system/commandLine.ts';
import { createLogger } from '../../common/system/logger.ts';
import { programVersion } from '../../common/system/programVersion.ts';
import { stopRequested } from '../../common/system/stopRequested.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';
import { createSystemIds } from '../../common/system/systemIds.ts';
import { createConsole } from './createConsole.ts';
import { CONSOLE_COMMAND, type Flags, parseFlags } from './flags.ts';
import { createClusterClient } from './kube/clusterClient.ts';
import { readAssets } from './pages/pages.ts';
import { createPrometheus } from './prometheus/prometheus.ts';

/** Folders that may hold the built pages: the first in a checkout, the second in the image. */
const PAGES = ['../web/dist', './console-pages'].map((path) =>
  fileURLToPath(new URL(path, import.meta.url)),
);
const GRACE_MS = 1_000;

/**
 * Entry point, and the only place that constructs adapters. Exit codes: 0 if stopped on request, 1
 * after an error, 2 for invalid flags.
 */
const main = (argv: readonly string[]): Promise<number> =>
  runCommand(CONSOLE_COMMAND, argv, { parse: parseFlags, run });

async function run(flags: Flags): Promise<number> {
  const log = createLogger(flags.logLevel);
  const clock = createSystemClock();
  const { kubeconfig, loginCodeFile, prometheusUrl } = flags;
  const access = { tokenFile: flags.prometheusTokenFile, caFile: flags.prometheusCaFile };
  const prometheus =
    prometheusUrl === undefined ? undefined : createPrometheus(prometheusUrl, access);
  const cluster = createClusterClient({
    source: kubeconfig === undefined ? { kind: 'default' } : { kind: 'file', path: kubeconfig },
    clock,
  });
  const pages = flags.pages ?? PAGES.find((path) => existsSync(path));
  if (pages === undefined) log.warn('the pages were not built; only the API is served');
  const served = createConsole({
    clock,
    log,
    ids: createSystemIds(),
    cluster,
    operator: {
      url: flags.operatorUrl,
      tokenFile: flags.operatorTokenFile,
      caFile: flags.operatorCaFile,
    },
    prometheus,
    version: programVersion(),
    assets: pages === undefined ? new Map() : readAssets(pages),
    clusterName: flags.clusterName ?? cluster.name,
    allowsActions: !flags.readOnly,
    publishCode:
      loginCodeFile === undefined
        ? undefined
        : (code) => writeFileSync(loginCodeFile, `${code}\n`, { mode: 0o600 }),
  });
  const { app } = served;
  const { httpHost: host, httpPort: port, tlsDir } = flags;
  const server = await startServer({ app, host, port, tlsDir, clock, log });
  log.info('console started', { operator: flags.operatorUrl, server: cluster.address });
  await stopRequested();
  log.info('stopping on request');
  served.stop();
  await server.close(GRACE_MS);
  prometheus?.close();
  await cluster.close();
  return 0;
}

process.exitCode = await main(process.argv.slice(2)).catch((error: unknown) => {
  process.stderr.write(
    `console: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`,
  );
  return 1;
});
// Open connections of browsers must not keep the process alive.
process.exit();
