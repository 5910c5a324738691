suite: the link to a log store
release: {name: mezzo, namespace: mezzo-system}
templates:
  - templates/operator/deployment.yaml
tests:
  - it: reaches the operator, and Kubernetes expands no variable in it
    set: {logUrl: 'https://logs.test/?q={pod}&v=$(POD_NAMESPACE)'}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: 'https://logs.test/?q={pod}&v=$$(POD_NAMESPACE)'}
  - it: is refused with another scheme
    set: {logUrl: 'ftp://logs.test/{pod}'}
    asserts:
      - failedTemplate: {errorPattern: logUrl must begin with http}
  - it: is refused with an unknown placeholder
    set: {logUrl: 'https://logs.test/{name}'}
    asserts:
      - failedTemplate: {errorPattern: logUrl has the unknown placeholder .name.}
