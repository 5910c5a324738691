# expect: process a must have either command or shell
# expect: cannot be combined with command or args
apiVersion: mezzo.dev/v1alpha1
kind: AdhocJob
metadata:
  name: example
spec:
  role: eng
  template:
    image: registry.example/web:1.0
    resources: {cpus: 500m, mem: 256Mi}
    args: [x]
    processes:
      - {name: a, command: [x], shell: work}
