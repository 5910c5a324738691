suite: TLS
release: {name: mezzo, namespace: mezzo-system}
tests:
  - it: leaves the operator's credentials empty, so that no upgrade replaces them
    template: templates/operator/credentials.yaml
    asserts:
      - notExists: {path: data}
      - notExists: {path: stringData}
  - it: gives node agents the CA, and no key but their own
    template: templates/agent/daemonset.yaml
    asserts:
      - contains:
          path: spec.template.spec.volumes
          content: {name: ca, configMap: {name: mezzo-ca, items: [{key: ca.crt, path: ca.crt}]}}
      - contains:
          path: spec.template.spec.volumes
          content:
            name: metrics
            projected:
              sources:
                - secret: {name: mezzo-agent-tls, items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}]}
                - secret: {name: mezzo-metrics-token, items: [{key: token, path: token}]}
  - it: lets agents trust public authorities for a report URL that is not the operator's
    template: templates/agent/daemonset.yaml
    set: {agent.reportUrl: 'https://mezzo.example.com/agent/v1/report'}
    asserts:
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --report-ca-file}
  - it: closes the plain port
    template: templates/operator/service.yaml
    set: {tls.plainPort: false}
    asserts:
      - notContains: {path: spec.ports, content: {name: http}, any: true}
  - it: names the remedy for clients of the closed port
    template: templates/NOTES.txt
    set: {tls.plainPort: false}
    asserts:
      - matchRegexRaw: {pattern: '(?s)https://mezzo.mezzo-system:8443/.*plain port 8080 is closed.*Give it the address above, or set tls.plainPort=true'}
  - it: keeps the port that has the user's certificate
    template: templates/operator/service.yaml
    set: {tls: {enabled: true, secretName: mezzo-cert, plainPort: false}}
    asserts:
      - contains: {path: spec.ports, content: {name: http}, any: true}
  - it: avoids the port of the webhook
    template: templates/operator/deployment.yaml
    set: {guests.webhook.port: 8443}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].ports', content: {name: https, containerPort: 9443}}
  - it: says what to do if the Service already uses the new port
    template: templates/operator/service.yaml
    set: {service.httpPort: 8443}
    asserts:
      - failedTemplate: {errorPattern: Choose other ports for the last two}
  - it: leaves the port http plain by default
    template: templates/operator/deployment.yaml
    asserts:
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --tls-dir}
  - it: serves the configured Secret
    template: templates/operator/deployment.yaml
    set: {tls: {enabled: true, secretName: mezzo-cert}}
    asserts:
      - contains: {path: 'spec.template.spec.containers[0].args', content: --tls-dir}
      - contains:
          path: 'spec.template.spec.containers[0].volumeMounts'
          content: {name: tls, mountPath: /etc/mezzo/tls, readOnly: true}
      - contains:
          path: spec.template.spec.volumes
          content: {name: tls, secret: {secretName: mezzo-cert, defaultMode: 0440, optional: true}}
  - it: leaves probes on their own port, which is plain
    template: templates/operator/deployment.yaml
    set: {tls: {enabled: true, secretName: mezzo-cert}}
    asserts:
      - equal: {path: 'spec.template.spec.containers[0].readinessProbe.httpGet', value: {path: /readyz, port: metrics}}
  - it: says so in the Service
    template: templates/operator/service.yaml
    set: {tls: {enabled: true, secretName: mezzo-cert}}
    asserts:
      - contains: {path: spec.ports, content: {name: http, port: 8080, targetPort: http, appProtocol: https}}
      - contains: {path: spec.ports, content: {name: metrics, port: 8081, targetPort: metrics, appProtocol: http}}
  - it: lets agents trust the authority and see nothing of the key
    template: templates/agent/daemonset.yaml
    set: {tls: {enabled: true, secretName: mezzo-cert}}
    asserts:
      - contains:
          path: 'spec.template.spec.containers[0].args'
          content: 'https://mezzo.mezzo-system:8080/agent/v1/report'
      - contains: {path: 'spec.template.spec.containers[0].args', content: /etc/mezzo/ca/ca.crt}
      - contains:
          path: spec.template.spec.volumes
          content: {name: ca, secret: {secretName: mezzo-cert, items: [{key: ca.crt, path: ca.crt}]}}
  - it: lets agents trust public authorities
    template: templates/agent/daemonset.yaml
    set: {tls: {enabled: true, secretName: mezzo-cert, caKey: ''}}
    asserts:
      - notContains: {path: 'spec.template.spec.containers[0].args', content: --report-ca-file}
  - it: lets helm test trust the authority
    template: templates/tests/ready.yaml
    set: {tls: {enabled: true, secretName: mezzo-cert}}
    documentSelector: {path: kind, value: Pod}
    asserts:
      - contains: {path: 'spec.containers[0].env', content: {name: OPERATOR_CA_FILE, value: /etc/mezzo/ca/ca.crt}}
      - contains: {path: 'spec.containers[0].env', content: {name: OPERATOR_URL, value: 'https://mezzo.mezzo-system:8080'}}
      - equal: {path: 'spec.volumes[0].secret.secretName', value: mezzo-cert}
  - it: asks cert-manager
    template: templates/operator/certificate.yaml
    set:
      tls.enabled: true
      tls.certManager: {enabled: true, issuerRef: {name: internal}, ipAddresses: [192.0.2.7]}
    asserts:
      - equal: {path: spec.secretName, value: mezzo-tls}
      - equal: {path: spec.issuerRef, value: {name: internal, kind: Issuer, group: cert-manager.io}}
      - contains: {path: spec.dnsNames, content: mezzo.mezzo-system}
      - equal: {path: spec.ipAddresses, value: [192.0.2.7]}
  - it: serves what cert-manager makes
    template: templates/operator/deployment.yaml
    set:
      tls.enabled: true
      tls.certManager: {enabled: true, issuerRef: {name: internal}}
    asserts:
      - contains:
          path: spec.template.spec.volumes
          content: {name: tls, secret: {secretName: mezzo-tls, defaultMode: 0440, optional: true}}
  - it: makes no Certificate of its own accord
    template: templates/operator/certificate.yaml
    set: {tls: {enabled: true, secretName: mezzo-cert}}
    asserts:
      - hasDocuments: {count: 0}
  - it: says what is missing without an Issuer
    template: templates/operator/certificate.yaml
    set: {tls.enabled: true, tls.certManager.enabled: true}
    asserts:
      - failedTemplate: {errorPattern: tls.certManager.issuerRef.name must name the Issuer}
