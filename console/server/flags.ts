import { ok, type Result, refuse } from '../../common/model/result.ts';
import { type Command, type FlagValues, parserOf } from '../../common/system/commandLine.ts';
import {
  isLoopback,
  matching,
  NAME,
  PATH,
  PORT,
  SERVER_FLAGS,
  SWITCH,
  text,
} from '../../common/system/flagTypes.ts';

const url = (pattern: RegExp, example: string) =>
  matching(
    'URL',
    `an address such as ${example}`,
    (given) => pattern.test(given) && URL.canParse(given),
  );

const FLAGS = {
  'operator-url': {
    type: url(/^https?:\/\/[^/?#]+\/?$/, 'http://127.0.0.1:8080'),
    required: true,
    help: 'Any replica of the operator, such as https://mezzo.mezzo-system:8443.',
  },
  'operator-token-file': {
    type: PATH,
    help: "File with the console's own token for the operator.",
  },
  'operator-ca-file': {
    type: PATH,
    fallback: 'the public CAs',
    help: 'CA certificate (PEM) that verifies the operator.',
  },
  'prometheus-url': {
    type: url(/^https?:\/\/[^?#@]+$/, 'http://prometheus.monitoring:9090'),
    help: "Prometheus server with Mezzo's metrics. If set, charts cover a month. Otherwise they cover only the time since the console started.",
  },
  'prometheus-token-file': { type: PATH, help: 'File with a bearer token for Prometheus.' },
  'prometheus-ca-file': {
    type: PATH,
    fallback: 'the public CAs',
    help: 'CA certificate (PEM) that verifies Prometheus.',
  },
  kubeconfig: {
    type: PATH,
    fallback: "$KUBECONFIG, ~/.kube/config, then the Pod's cluster",
    help: "Kubeconfig of the cluster that users log in to. Its user's permissions are used only with --login-code-file.",
  },
  'http-host': {
    type: text('ADDRESS'),
    fallback: '127.0.0.1; all addresses in a Pod',
    help: 'Address to listen on.',
  },
  'http-port': {
    type: PORT,
    default: 8090,
    help: 'Port that serves the console, /livez and /readyz.',
  },
  ...SERVER_FLAGS,
  pages: { type: PATH, fallback: 'beside this program', help: 'Folder with the built web pages.' },
  'cluster-name': {
    type: NAME,
    fallback: 'its name in the kubeconfig',
    help: 'Cluster name shown in the console.',
  },
  'read-only': {
    type: SWITCH,
    help: "Disable all changes, and also running commands in tasks and reading their files, whatever a user's permissions are.",
  },
  'login-code-file': {
    type: PATH,
    help: "Write a one-time login code to this file. The code logs in as the kubeconfig's user. Only for local clusters, on a loopback address.",
  },
} as const;

export const CONSOLE_COMMAND: Command<typeof FLAGS> = {
  name: 'console',
  synopsis: ['--operator-url URL [flags]'],
  description: "Serves Mezzo's web console.",
  flags: FLAGS,
};

export type Flags = FlagValues<typeof FLAGS> & { readonly httpHost: string };

export const parseFlags = parserOf(CONSOLE_COMMAND, (flags, environment): Result<Flags, string> => {
  const isInPod = environment['KUBERNETES_SERVICE_HOST'] !== undefined;
  const { httpHost = isInPod ? '0.0.0.0' : '127.0.0.1' } = flags;
  if (flags.loginCodeFile === undefined || isLoopback(httpHost)) return ok({ ...flags, httpHost });
  return refuse(
    `--login-code-file with --http-host ${httpHost} would let other machines log in as the kubeconfig's user; use 127.0.0.1`,
  );
});
