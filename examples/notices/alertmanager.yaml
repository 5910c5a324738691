# A role that reports the events of all its workloads, and those of its sub-roles, to Alertmanager.
# The chart value operator.noticeWebhooks must list the address.
apiVersion: mezzo.dev/v1alpha1
kind: Role
metadata:
  name: billing
spec:
  path: billing
  notify:
    - name: alerts
      url: http://alertmanager-operated.monitoring:9093/api/v2/alerts
      format: Alertmanager
