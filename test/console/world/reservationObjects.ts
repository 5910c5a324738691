type Fields = { readonly [field: string]: unknown };

const reservation = (
  name: string,
  role: string,
  resources: Fields,
  status: Fields & { readonly agents: readonly string[] },
): Fields => ({
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'Reservation',
  metadata: { name, uid: `uid-${name}`, generation: 1, resourceVersion: '52' },
  spec: { role, resources },
  status: { ...status, boundCount: status.agents.length, wanted: status.agents.length },
});

/** One is nearly unused, the other in use. */
export const reservationObjects = (role: string | undefined): readonly Fields[] =>
  [
    {
      role: 'ml/serve',
      made: reservation(
        'chat-launch',
        'ml/serve',
        { cpus: '32', mem: '256Gi' },
        { agents: ['gpu-0083', 'gpu-0084', 'gpu-0085'], allocated: { cpus: '8', mem: '64Gi' } },
      ),
    },
    {
      role: 'data/lake',
      made: reservation(
        'lake-disks',
        'data/lake',
        { disk: '800Gi', cpus: '4' },
        { agents: ['node-0012'], allocated: { disk: '800Gi', cpus: '4' } },
      ),
    },
  ].flatMap((one) => (role === undefined || one.role === role ? [one.made] : []));
