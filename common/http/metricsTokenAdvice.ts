/** What the operator and the node agent tell a scraper that they refuse. */
export const METRICS_TOKEN_ADVICE =
  "A scraper sends the bearer token from the release's Secret whose name ends in -metrics-token, over HTTPS to the Pod's port https-metrics. The chart's monitors do that: see serviceMonitor.enabled, and docs/guide/monitoring.md";
