import { ABSOLUTE_PATH, matching, oneOf, PATH } from '../../common/system/flagTypes.ts';
import { LOG_LEVELS } from './adapters/jsonLogger.ts';

/** Source: Kubernetes object names, RFC 1123 subdomain. */
const NODE_NAME = matching('NAME', 'the name of a Node: a-z, 0-9, "-" and "."', (given) =>
  /^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/.test(given),
);

/** Command-line parsing options shared by the node agent and the actuator. */
export const NODE_COMMAND = {
  synopsis: ['--node NAME [flags]'],
  variablePrefix: 'MEZZO_',
  emptyIsUnset: true,
} as const;

/** Flags of both the node agent and the actuator. */
export const NODE_FLAGS = {
  node: {
    type: NODE_NAME,
    variable: 'MEZZO_NODE_NAME',
    required: true,
    help: 'Name of the Node on which this process runs.',
  },
  'cgroup-root': {
    type: ABSOLUTE_PATH,
    default: '/',
    help: "The kubelet's cgroupRoot. Its cgroup driver is detected.",
  },
  proc: { type: ABSOLUTE_PATH, default: '/proc', help: "Mount point of the host's procfs." },
  sys: { type: ABSOLUTE_PATH, default: '/sys', help: "Mount point of the host's sysfs." },
  'log-level': {
    type: oneOf('LEVEL', LOG_LEVELS),
    default: 'info',
    help: 'Lowest level that is logged.',
  },
  'report-ca-file': {
    type: PATH,
    fallback: 'the public CAs',
    help: 'CA certificate (PEM) that verifies the operator.',
  },
} as const;
