# promtool test rules gate_test.yaml
rule_files: [../files/rules.yaml]
group_eval_order: [mezzo.roles, mezzo.alerts]
evaluation_interval: 1m
tests:
  - name: MezzoGateFails ignores a single failure and refused dry runs, fires when failures repeat, and resolves
    interval: 1m
    input_series:
      - {series: 'mezzo_gate_probes_total{instance="a",result="failed"}', values: '0x2 1x7 3+2x4 11x10'}
      - {series: 'mezzo_gate_probes_total{instance="b",result="failed"}', values: '0x27'}
      - {series: 'mezzo_gate_probes_total{instance="a",result="inconclusive"}', values: '0+2x27'}
    alert_rule_test:
      - {eval_time: 5m, alertname: MezzoGateFails, exp_alerts: []}
      - eval_time: 13m
        alertname: MezzoGateFails
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: Mezzo's gate fails for new Pods.
              description: >-
                The operator's dry runs of a Pod in an admitted namespace come back without the gate, or are refused. New Pods there
                do not wait for their role's share or limit, or cannot be created.
              runbook: docs/guide/alerts.md#mezzogatefails
      - {eval_time: 22m, alertname: MezzoGateFails, exp_alerts: []}
  - name: MezzoCertificateExpires fires 14 days before the earliest expiry, once for all replicas
    interval: 1m
    input_series:
      # 14 days and 10 minutes after the start of the test.
      - {series: 'mezzo_certificate_expiry_timestamp_seconds{instance="a",server="webhook"}', values: '1210200x20'}
      - {series: 'mezzo_certificate_expiry_timestamp_seconds{instance="b",server="webhook"}', values: '1210200x20'}
      - {series: 'mezzo_certificate_expiry_timestamp_seconds{instance="a",server="api"}', values: '9000000x20'}
    alert_rule_test:
      - {eval_time: 9m, alertname: MezzoCertificateExpires, exp_alerts: []}
      - eval_time: 11m
        alertname: MezzoCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, server: webhook}
            exp_annotations:
              summary: The certificate of Mezzo's webhook server expires within 14 days, or has expired.
              description: Clients refuse an expired certificate. Without the webhook, new Pods miss their gate; without the API, frameworks and node agents cannot connect.
              runbook: docs/guide/alerts.md#mezzocertificateexpires
