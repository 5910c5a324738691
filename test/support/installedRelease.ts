import type { KubeObject } from '../../common/ports/kubeApi.ts';

/** The chart's FlowSchema, by which Mezzo knows that it is installed in a namespace. */
export const flowSchemaOf = (namespace: string): KubeObject =>
  ({
    apiVersion: 'flowcontrol.apiserver.k8s.io/v1',
    kind: 'FlowSchema',
    metadata: { name: namespace, labels: { 'app.kubernetes.io/component': 'operator' } },
    spec: {
      priorityLevelConfiguration: { name: 'leader-election' },
      rules: [
        {
          subjects: [{ kind: 'ServiceAccount', serviceAccount: { name: 'operator', namespace } }],
          nonResourceRules: [{ verbs: ['get'], nonResourceURLs: ['/healthz'] }],
        },
      ],
    },
  }) as KubeObject;
