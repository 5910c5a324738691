import { chmod, cp, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { installFromConda } from '../../../local-cluster/assets/conda.ts';
import { copyPrograms } from '../images/standInImage.ts';

export const OPENSEARCH_VERSION = '2.19.1';

/** The other modules add scripts and kinds of queries, and would only slow down each start. */
const PARTS = ['lib', 'modules/transport-netty4'];

/** Logs to the console, with the trace lines in which a shard reports what its own disk has. */
const LOGGING = `appender.console.type = Console
appender.console.name = console
appender.console.layout.type = PatternLayout
appender.console.layout.pattern = [%d{ISO8601}][%p][%c{1}] [%node_name]%marker %m%n
rootLogger.level = info
rootLogger.appenderRef.console.ref = console
logger.shard.name = org.opensearch.index.shard.IndexShard
logger.shard.level = trace
logger.shard.filter.local.type = RegexFilter
logger.shard.filter.local.regex = (skip local recovery|shard locally recovered).*
logger.shard.filter.local.useRawMsg = true
logger.shard.filter.local.onMatch = ACCEPT
logger.shard.filter.local.onMismatch = DENY
`;

/**
 * In production mode OpenSearch demands 65,535 open files, which not every test machine allows. It
 * is in development mode while its transport is on loopback. So instance N listens on 127.0.0.1:931N,
 * and the other Pods relay that port to it by its DNS name.
 */
const WITH_RELAYS = `#!/bin/sh
relay() { socat "TCP4-LISTEN:$1,fork,reuseaddr,nodelay,backlog=64" "TCP4:$2,nodelay,connect-timeout=3" 2>/dev/null & }
for n in 0 1 2; do
  if [ $n = "$MEZZO_INSTANCE" ]; then relay 9300 127.0.0.1:931$n; else relay 931$n opensearch-$n.opensearch-instances:9300; fi
done
exec "$@" -Etransport.host=127.0.0.1 -Etransport.port=931$MEZZO_INSTANCE -Ediscovery.seed_hosts=127.0.0.1:9310,127.0.0.1:9311,127.0.0.1:9312
`;

export const inDevelopmentMode = (example: string): string =>
  example.replace('command: [java,', 'command: [with-relays, java,');

/** Installs OpenSearch from conda-forge, so that its folder `lib` is `jars`. */
export async function installOpenSearch({
  rootfs,
  jars,
  scratch,
}: Record<'rootfs' | 'jars' | 'scratch', string>): Promise<void> {
  const [home, prefix] = [dirname(jars), join(scratch, 'opensearch')];
  const wanted = [`opensearch==${OPENSEARCH_VERSION}`, '--no-deps'];
  await installFromConda(wanted, { prefix, stateDir: scratch, env: process.env });
  for (const part of PARTS)
    await cp(join(prefix, 'libexec/opensearch', part), join(home, part), { recursive: true });
  // In the public image, these folders belong to the server's user.
  for (const folder of ['bin', 'config', 'extensions', 'logs']) {
    await mkdir(join(home, folder));
    await chmod(join(home, folder), 0o777);
  }
  await writeFile(join(home, 'config/log4j2.properties'), LOGGING);
  const relay = join(scratch, 'socat');
  await installFromConda(['socat'], { prefix: relay, stateDir: scratch, env: process.env });
  await copyPrograms([join(relay, 'bin/socat')], rootfs);
  await writeFile(join(rootfs, 'bin/with-relays'), WITH_RELAYS, { mode: 0o755 });
}
