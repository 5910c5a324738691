import { z } from 'zod';
import { labels, patterned, text } from './fields.ts';
import { type CelRule, kube } from './kubeMeta.ts';

/** The fields of `spec.discovery`, from which Mezzo builds the Services of a job. */

const portNumber = (description: string) => z.int().min(1).max(65535).describe(description);

const PortMapping = z.object({
  name: patterned(
    {
      maxLength: 63,
      pattern: /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/,
      must: 'must be lower-case letters, digits and -, such as http',
    },
    'Name of the port in the Service. Defaults to targetPort.',
  ).optional(),
  port: portNumber('Port of the Service.'),
  targetPort: z
    .string()
    .min(1)
    .max(15)
    .describe('Name of the container port that receives the traffic. It also gives the protocol.'),
  nodePort: portNumber(
    'Port on every node, for the types NodePort and LoadBalancer. If omitted, Kubernetes allocates one. Ignored with the type ClusterIP.',
  ).optional(),
});

export const ServiceJobDiscovery = z
  .object({
    enabled: z
      .boolean()
      .optional()
      .describe(
        'If true, Mezzo maintains a Service for the healthy instances, named like the job, and a DNS name for each instance: ' +
          'web-0.web-instances. Instances that are already running get a DNS name when they are replaced.',
      ),
    type: z
      .enum(['ClusterIP', 'NodePort', 'LoadBalancer'])
      .optional()
      .describe(
        'Type of the Service; ClusterIP if omitted. To choose another type, you need the permission to create Services.',
      ),
    port: text(
      15,
      'Name of the port the Service offers; all ports of the template when left out.',
    ).optional(),
    ports: z
      .array(PortMapping)
      .min(1)
      .max(32)
      .optional()
      .meta(
        kube({
          description:
            'Ports of the Service, each mapped to a named container port. Takes precedence over port.',
          list: 'atomic',
        }),
      ),
    labels: labels(32, 'Labels of both Services of the job.').optional(),
    annotations: z
      .record(z.string().max(317), z.string().max(16_384).describe('Value of the annotation.'))
      .optional()
      .meta(
        kube({
          description:
            'Annotations of the Service that is named like the job. To set them, you need the permission to create Services.',
          maxProperties: 64,
        }),
      ),
    publishNotReadyAddresses: z
      .boolean()
      .optional()
      .describe(
        'If true, the DNS name of an instance resolves before the instance is ready, so that peers can find each other. ' +
          'Defaults to true for a job with volumeClaimTemplates.',
      ),
  })
  .describe('Service discovery for the instances.');

/** A CEL rule on the `spec` of a ServiceJob. */
export const discoveryPortRule: CelRule = {
  rule:
    '!has(self.discovery) || !has(self.discovery.port) || ' +
    '(has(self.template) && has(self.template.ports) && ' +
    'self.template.ports.exists(p, p.name == self.discovery.port)) || ' +
    '(has(self.podTemplate) && self.podTemplate.spec.containers.exists(c, has(c.ports) && ' +
    'c.ports.exists(p, has(p.name) && p.name == self.discovery.port)))',
  message: 'must be the name of one of the ports of the template',
  fieldPath: '.discovery.port',
};

export const AdhocJobDiscovery = z
  .object({
    enabled: z
      .boolean()
      .optional()
      .describe(
        'If true, each instance has a DNS name until the job ends: train-0.train-instances. Instances that are already running get none.',
      ),
    labels: labels(32, 'Labels of the headless Service that provides the names.').optional(),
    publishNotReadyAddresses: z
      .boolean()
      .optional()
      .describe(
        'If false, the name of an instance resolves only while it is ready. Defaults to true.',
      ),
  })
  .describe('DNS names for the instances.');
