suite: monitoring
release: {name: mezzo, namespace: mezzo-system}
tests:
  - it: needs no Prometheus Operator by default
    templates: [templates/monitoring/servicemonitor.yaml, templates/monitoring/prometheusrule.yaml, templates/monitoring/dashboard.yaml, templates/agent/podmonitor.yaml]
    asserts:
      - hasDocuments: {count: 0}
  - it: scrapes the metrics port and keeps the labels of jobs
    template: templates/monitoring/servicemonitor.yaml
    set: {serviceMonitor.enabled: true, serviceMonitor.labels: {release: prometheus}}
    asserts:
      - equal: {path: 'spec.endpoints[0].port', value: https-metrics}
      - equal: {path: 'spec.endpoints[0].honorLabels', value: true}
      - equal: {path: metadata.labels.release, value: prometheus}
      - equal: {path: 'spec.selector.matchLabels["app.kubernetes.io/component"]', value: operator}
  - it: scrapes the agents, each under the name of its node
    template: templates/agent/podmonitor.yaml
    set: {serviceMonitor.enabled: true, serviceMonitor.labels: {release: prometheus}}
    asserts:
      - equal: {path: 'spec.podMetricsEndpoints[0].port', value: https-metrics}
      - equal: {path: 'spec.podMetricsEndpoints[0].relabelings[0].targetLabel', value: node}
      - equal: {path: metadata.labels.release, value: prometheus}
      - equal: {path: 'spec.selector.matchLabels["app.kubernetes.io/component"]', value: agent}
  - it: renders the rules of files/rules.yaml
    template: templates/monitoring/prometheusrule.yaml
    set: {prometheusRule.enabled: true}
    asserts:
      - equal: {path: 'spec.groups[1].rules[0].alert', value: AllocatedCpuUnused}
      - equal: {path: 'spec.groups[1].rules[0].for', value: 15m}
      - equal: {path: 'spec.groups[1].rules[0].annotations.runbook', value: docs/guide/alerts.md#allocatedcpuunused}
      - notExists: {path: 'spec.groups[1].rules[0].annotations.runbook_url'}
      - matchRegex: {path: 'spec.groups[1].rules[0].annotations.summary', pattern: '\{\{ \$labels\.role \}\}'}
  - it: changes a single alert
    template: templates/monitoring/prometheusrule.yaml
    set:
      prometheusRule.enabled: true
      prometheusRule.runbookUrlBase: https://wiki.example/
      prometheusRule.alerts: {AllocatedCpuUnused: {for: 12h, labels: {severity: warning, team: capacity}}}
    asserts:
      - equal: {path: 'spec.groups[1].rules[0].for', value: 12h}
      - equal: {path: 'spec.groups[1].rules[0].labels', value: {severity: warning, team: capacity}}
      - equal: {path: 'spec.groups[1].rules[0].annotations.runbook_url', value: 'https://wiki.example/AllocatedCpuUnused.md'}
      - exists: {path: 'spec.groups[1].rules[0].expr'}
  - it: links an alert to its section of the published manual, even if runbookUrlBase is set too
    template: templates/monitoring/prometheusrule.yaml
    set:
      prometheusRule: {enabled: true, manualUrl: 'https://git.example/mezzo/docs/', runbookUrlBase: 'https://wiki.example/'}
    asserts:
      - equal: {path: 'spec.groups[1].rules[0].annotations.runbook_url', value: 'https://git.example/mezzo/docs/guide/alerts.md#allocatedcpuunused'}
  - it: accepts the manual's address without a final slash
    template: templates/monitoring/prometheusrule.yaml
    set:
      prometheusRule: {enabled: true, manualUrl: 'https://git.example/mezzo/docs'}
    asserts:
      - equal: {path: 'spec.groups[1].rules[0].annotations.runbook_url', value: 'https://git.example/mezzo/docs/guide/alerts.md#allocatedcpuunused'}
  - it: drops an alert
    template: templates/monitoring/prometheusrule.yaml
    set: {prometheusRule.enabled: true, prometheusRule.alerts: {AllocatedCpuUnused: {enabled: false}}}
    asserts:
      - notContains: {path: 'spec.groups[1].rules', any: true, content: {alert: AllocatedCpuUnused}}
      - contains: {path: 'spec.groups[1].rules', any: true, content: {alert: MezzoNoLeader}}
  - it: refuses an alert it does not know
    template: templates/monitoring/prometheusrule.yaml
    set: {prometheusRule.enabled: true, prometheusRule.alerts: {AllocatedCPUUnused: {for: 12h}}}
    asserts:
      - failedTemplate: {errorPattern: 'no such alert; known: AllocatedCpuUnused'}
  - it: brings dashboards of the cluster, its roles, jobs and agents
    template: templates/monitoring/dashboard.yaml
    set: {dashboard.enabled: true}
    asserts:
      - equal: {path: metadata.labels.grafana_dashboard, value: '1'}
      - matchRegex: {path: 'data["mezzo.json"]', pattern: mezzo_role_used_cpu_cores}
      - matchRegex: {path: 'data["mezzo-role.json"]', pattern: mezzo_role_saves_cpu_cores}
      - matchRegex: {path: 'data["mezzo-job.json"]', pattern: mezzo_job_suggested_cpu_cores}
      - matchRegex: {path: 'data["mezzo-agent.json"]', pattern: mezzo_agent_lending_peak_cpu_cores}
  - it: takes relabelings and annotations, beside its own
    templates: [templates/monitoring/servicemonitor.yaml, templates/agent/podmonitor.yaml]
    set:
      serviceMonitor:
        enabled: true
        annotations: {team: platform}
        relabelings: [{targetLabel: cluster, replacement: eu}]
        metricRelabelings: [{sourceLabels: [__name__], regex: mezzo_job_.*, action: drop}]
    asserts:
      - equal: {path: metadata.annotations.team, value: platform}
      - equal: {path: 'spec.endpoints[0].relabelings[0].targetLabel', value: cluster}
        template: templates/monitoring/servicemonitor.yaml
      - equal: {path: 'spec.endpoints[0].metricRelabelings[0].action', value: drop}
        template: templates/monitoring/servicemonitor.yaml
      - equal: {path: 'spec.podMetricsEndpoints[0].relabelings[0].targetLabel', value: node}
        template: templates/agent/podmonitor.yaml
      - equal: {path: 'spec.podMetricsEndpoints[0].relabelings[1].targetLabel', value: cluster}
        template: templates/agent/podmonitor.yaml
      - equal: {path: 'spec.podMetricsEndpoints[0].metricRelabelings[0].action', value: drop}
        template: templates/agent/podmonitor.yaml
  - it: puts annotations on the dashboards and the rules
    templates: [templates/monitoring/dashboard.yaml, templates/monitoring/prometheusrule.yaml]
    set:
      dashboard: {enabled: true, annotations: {grafana_folder: Mezzo}}
      prometheusRule: {enabled: true, annotations: {grafana_folder: Mezzo}}
    asserts:
      - equal: {path: metadata.annotations.grafana_folder, value: Mezzo}
