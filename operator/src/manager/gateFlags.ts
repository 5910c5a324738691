import { BOOLEAN, NAME, PATH, PORT } from '../../../common/system/flagTypes.ts';

/** The operator's flags for the gate of guests. */
export const GATE_FLAGS = {
  'webhook-tls-dir': {
    type: PATH,
    variable: 'MEZZO_WEBHOOK_TLS_DIR',
    help: 'Serve the admission webhook that gates new Pods, with tls.crt and tls.key from this folder.',
  },
  'webhook-secret': {
    type: NAME,
    variable: 'MEZZO_WEBHOOK_SECRET',
    help: "The Secret in which the chart has generated that webhook's certificate. With --service-name, the operator keeps a copy, and restores the Secret from it.",
  },
  'webhook-port': {
    type: PORT,
    variable: 'MEZZO_WEBHOOK_LISTEN_PORT',
    default: 10_250,
    help: 'Port of that webhook.',
  },
  'probe-gate': {
    type: BOOLEAN,
    variable: 'MEZZO_PROBE_GATE',
    default: false,
    help: 'Test with a dry run every 30 seconds that new Pods in managed namespaces get the gate.',
  },
} as const;
