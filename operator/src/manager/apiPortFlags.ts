import { list, NAME, PORT, PORT_OR_ZERO, SERVER_FLAGS } from '../../../common/system/flagTypes.ts';

/** The operator's flags for the ports of its API, and for their certificates. */
export const API_PORT_FLAGS = {
  'http-port': {
    type: PORT_OR_ZERO,
    default: 8080,
    help: 'Port of the HTTP API. It is plain unless --tls-dir is given. With 0, only --https-port serves the API.',
  },
  'tls-dir': SERVER_FLAGS['tls-dir'],
  'service-name': {
    type: NAME,
    variable: 'MEZZO_OWN_SERVICE',
    help: "Name of the operator's Service. With it, the operator keeps the release's CA, certificates and metrics token in the chart's objects, and serves the two HTTPS ports.",
  },
  'service-hosts': {
    type: list('HOST'),
    variable: 'MEZZO_OWN_HOSTS',
    help: "Further names and addresses for the operator's own certificate, separated by commas.",
  },
  'https-port': {
    type: PORT,
    variable: 'MEZZO_HTTPS_PORT',
    default: 8443,
    help: "Port of the API with the operator's own certificate. It must be the same on all replicas.",
  },
  'https-metrics-port': {
    type: PORT,
    variable: 'MEZZO_HTTPS_METRICS_PORT',
    default: 8444,
    help: 'Port of /metrics, /livez and /readyz with that certificate.',
  },
} as const;
