import type { Result } from '../../common/model/result.ts';
import {
  type Environment,
  type GivenFlags,
  isLoopback,
  logLevelOf,
  mustBe,
  readFlags,
  WrongFlag,
} from '../../common/system/givenFlags.ts';

/** Flags of the console. */
export interface Flags {
  readonly operatorUrl: string;
  readonly operatorTokenFile: string | undefined;
  readonly operatorCaFile: string | undefined;
  readonly prometheusUrl: string | undefined;
  readonly kubeconfig: string | undefined;
  readonly httpHost: string;
  readonly httpPort: number;
  readonly tlsDir: string | undefined;
  readonly pages: string | undefined;
  readonly clusterName: string | undefined;
  readonly readOnly: boolean;
  readonly loginCodeFile: string | undefined;
  readonly logLevel: string;
}

export const USAGE = `usage: console --operator-url URL [flags]     serve Mezzo's web console

  --operator-url URL            any replica of the operator, such as http://mezzo.mezzo-system:8080
  --operator-token-file PATH    token of the console's own account for the operator (default: none)
  --operator-ca-file PATH       CA certificate (PEM) of the operator (default: the public CAs)
  --prometheus-url URL          Prometheus with the metrics of Mezzo, such as http://prometheus.monitoring:9090: charts then reach back
                                for a month (default: what the console has measured since its start)
  --kubeconfig PATH             cluster whose API server people log in to (default: the Pod's own, then ~/.kube/config);
                                the credentials of its user are used only with --login-code-file
  --http-port N                 port of the pages, /livez and /readyz (default 8090)
  --http-host ADDRESS           address to listen on (default 127.0.0.1; in a Pod all)
  --tls-dir PATH                serve TLS; tls.crt and tls.key there are reloaded when they change
  --pages PATH                  folder of the built pages (default: beside this program)
  --cluster-name NAME           name of the cluster on the pages (default: its name in the kubeconfig)
  --read-only                   disable all changes in the console, regardless of user permissions
  --login-code-file PATH        write a one-time login code to this file, for a login as the user of the kubeconfig; for local
                                clusters, on a loopback address only
  --log-level LEVEL             trace, debug, info, warn, error (default $LOG_LEVEL or info)
`;

/** Parses the command line. An error names the wrong flag and the allowed values. `help` requests the usage text. */
export const parseFlags = (
  argv: readonly string[],
  environment: Environment,
): Result<Flags, string> =>
  readFlags(USAGE, argv, (given) => {
    const isInPod = environment['KUBERNETES_SERVICE_HOST'] !== undefined;
    const httpHost = given.text('http-host') ?? (isInPod ? '0.0.0.0' : '127.0.0.1');
    return {
      operatorUrl: operatorUrlOf(given),
      operatorTokenFile: given.text('operator-token-file'),
      operatorCaFile: given.text('operator-ca-file'),
      prometheusUrl: prometheusUrlOf(given),
      kubeconfig: given.text('kubeconfig'),
      httpHost,
      httpPort: given.number('http-port', 1, 65_535) ?? 8090,
      tlsDir: given.text('tls-dir'),
      pages: given.text('pages'),
      clusterName: given.text('cluster-name'),
      readOnly: given.has('read-only'),
      loginCodeFile: loginCodeFileOf(given, httpHost),
      logLevel: logLevelOf(given, environment),
    };
  });

function operatorUrlOf(given: GivenFlags): string {
  const url = given.text('operator-url') ?? '';
  if (/^https?:\/\/[^/?#]+\/?$/.test(url) && URL.canParse(url)) return url;
  throw mustBe('operator-url', 'an address such as http://127.0.0.1:8080', url);
}

function prometheusUrlOf(given: GivenFlags): string | undefined {
  const url = given.text('prometheus-url');
  if (url === undefined || (/^https?:\/\/[^?#@]+$/.test(url) && URL.canParse(url))) return url;
  throw mustBe('prometheus-url', 'an address such as http://prometheus.monitoring:9090', url);
}

function loginCodeFileOf(given: GivenFlags, httpHost: string): string | undefined {
  const file = given.text('login-code-file');
  if (file === undefined || isLoopback(httpHost)) return file;
  throw new WrongFlag(
    `--login-code-file with --http-host ${httpHost} would let others in as the user of the kubeconfig; use 127.0.0.1`,
  );
}
