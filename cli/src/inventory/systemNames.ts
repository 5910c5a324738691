/** The namespaces of Kubernetes, of its distributions and of widespread add-ons. */
const SYSTEM_NAMES: readonly RegExp[] = [
  /^(kube|openshift|gke|gmp|cattle|calico|tigera|istio|linkerd|knative|cilium)(-|$)/,
  /-(system|operator)$/,
  /^(argocd|cert-manager|external-dns|external-secrets|ingress-nginx|karpenter|keda|kyverno)$/,
  /^(local-path-storage|logging|monitoring|openebs|rook-ceph|traefik|velero)$/,
];

export const hasSystemName = (namespace: string): boolean =>
  SYSTEM_NAMES.some((names) => names.test(namespace));
