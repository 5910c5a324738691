import { expect, test } from '@jest/globals';
import { importMarathon } from './marathon.ts';

const DATA = { containerPath: 'pgdata', mode: 'RW', persistent: { type: 'root', size: 512 } };
const ALIAS = { containerPath: '/var/lib/postgresql/data/', hostPath: 'pgdata', mode: 'RW' };

const imported = (...volumes: readonly object[]) => {
  const container = { docker: { image: 'postgres:17' }, volumes };
  const residency = { taskLostBehavior: 'WAIT_FOREVER' };
  return importMarathon({ id: '/db', container, residency }, { role: '*' })[0];
};

test('a persistent volume becomes a writable claim per instance, mounted where the app had it', () => {
  const converted = imported(ALIAS, DATA);
  expect(converted?.object?.spec).toMatchObject({
    template: {
      fsGroup: 65_534,
      volumes: [{ name: 'pgdata', mountPath: '/var/lib/postgresql/data' }],
    },
    volumeClaimTemplates: [
      {
        metadata: { name: 'pgdata' },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '512Mi' } } },
      },
    ],
  });
  expect(converted?.notes).toEqual([expect.stringContaining('starts empty')]);
});

test('an app with a persistent volume gets no extra instances, even without residency', () => {
  const container = { docker: { image: 'postgres:17' }, volumes: [DATA] };
  const [converted] = importMarathon({ id: '/db', container }, { role: '*' });
  expect(converted?.object?.spec).not.toHaveProperty('update');
});

test('volumes whose paths give the same name get different claims', () => {
  const volumes = ['a_b', 'a.b'].map((containerPath) => ({ ...DATA, containerPath }));
  expect(imported(...volumes)?.object?.spec['template']).toMatchObject({
    volumes: [
      { name: 'a-b', mountPath: '/mnt/mesos/sandbox/a_b' },
      { name: 'a-b-2', mountPath: '/mnt/mesos/sandbox/a.b' },
    ],
  });
});

test.each([
  [[DATA], 'is mounted at /mnt/mesos/sandbox/pgdata'],
  [[DATA, ALIAS, { ...ALIAS, containerPath: '/backup' }], '/backup needs a podTemplate'],
  [[{ ...DATA, persistent: { type: 'mount', size: 1 } }], 'persistent.type: choose the kind'],
  [[DATA, { containerPath: '/logs', hostPath: '/var/log' }], 'volume /logs: host directories'],
  [[{ containerPath: '/ebs', external: { name: 'a', size: 8 } }], 'volume /ebs (8Gi): its data'],
])('adds a note for the volumes %j', (volumes, note) => {
  expect(imported(...volumes)?.notes).toContainEqual(expect.stringContaining(note));
});

test('a persistent volume without a size is refused', () => {
  expect(imported({ ...DATA, persistent: { type: 'root' } })?.problems).toEqual([
    'volume pgdata needs persistent.size, in MiB',
  ]);
});
