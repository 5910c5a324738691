/**
 * Escapes a text so that the container gets it unchanged. The kubelet expands `$(NAME)` and `$$` in
 * commands, arguments, values and probe commands; Mesos and job templates do not.
 * Source: Kubernetes `third_party/forked/golang/expansion`, and `pkg/kubelet/prober/prober.go` for
 * probes.
 */
export function literal(text: string): string {
  return /\$[($]/.test(text) ? text.replaceAll('$', () => '$$') : text;
}
