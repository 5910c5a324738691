const PAYMENTS = { name: 'PAYMENTS', value: 'payments:8443' };

/** The templates of any job, as the operator keeps them. */
export const revisionObjects = (): readonly { readonly [field: string]: unknown }[] =>
  [14, 13, 12].map((revision) => ({
    metadata: { name: `kept-${revision}` },
    revision,
    data: {
      template: {
        image: `registry.example.com/shop/checkout:4.${revision}.0`,
        ports: [{ name: 'http', containerPort: 8080 }],
        resources: { cpus: '2', mem: revision === 12 ? '3Gi' : '4Gi' },
        ...(revision === 14 ? { env: [PAYMENTS] } : {}),
        health: { http: { path: '/healthz', port: 'http' } },
      },
    },
  }));
