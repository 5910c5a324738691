import { describe, expect, test } from '@jest/globals';
import { PRIVILEGES, type Privilege } from '../../../../../common/model/privileges.ts';
import {
  dockerImage,
  POD_CONTEXT,
  refusalOf,
  translatedPod,
} from '../../../../../test/support/taskPods.ts';
import type { PodContext } from './podContext.ts';

const holding = (...held: readonly Privilege[]): PodContext => ({
  ...POD_CONTEXT,
  privileges: new Set(held),
});
const parameter = (key: string, value: string): object =>
  dockerImage('x', { parameters: [{ key, value }] });
const hostVolume = { mode: 'RW', container_path: '/host', host_path: '/etc' };
const sourceVolume = {
  mode: 'RW',
  container_path: '/host',
  source: { type: 'HOST_PATH', host_path: { path: '/etc' } },
};

/**
 * Every way to request access to the node. Each row has the required permission and the field named
 * in the error.
 */
const PRIVILEGED_REQUESTS: readonly (readonly [string, object, Privilege, string])[] = [
  ['privileged', dockerImage('x', { privileged: true }), 'privileged', 'docker.privileged'],
  ['the host network', dockerImage('x', { network: 'HOST' }), 'host-network', 'docker.network'],
  ['a path of the host', { container: { volumes: [hostVolume] } }, 'host-path', 'volumes[0]'],
  [
    'a HOST_PATH volume source',
    { container: { volumes: [sourceVolume] } },
    'host-path',
    'volumes[0]',
  ],
  ['cap-add', parameter('cap-add', 'SYS_ADMIN'), 'capabilities', 'parameters[0]'],
  [
    'bounding capabilities',
    { container: { linux_info: { bounding_capabilities: { capabilities: ['NET_ADMIN'] } } } },
    'capabilities',
    'linux_info',
  ],
  [
    'effective capabilities',
    { container: { linux_info: { effective_capabilities: { capabilities: ['NET_RAW'] } } } },
    'capabilities',
    'linux_info',
  ],
];

describe('without the permission', () => {
  test.each(PRIVILEGED_REQUESTS)(
    '%s is rejected, and the error names the missing permission',
    (...row) => {
      const [, more, privilege, field] = row;
      const refusal = refusalOf(more);
      expect(refusal).toContain(`"${privilege}" in namespace "tenants"`);
      expect(refusal).toContain('verb "use" on taskprivileges.mezzo.dev');
      expect(refusal).toContain(field);
    },
  );

  test.each(PRIVILEGED_REQUESTS)(
    '%s is rejected even if all other permissions are granted',
    (_name, more, privilege) => {
      const others = PRIVILEGES.filter((other) => other !== privilege);
      expect(refusalOf(more, holding(...others))).toContain(`"${privilege}"`);
    },
  );

  test.each([
    ['privileged', parameter('privileged', 'true'), '"privileged"'],
    ['a device', parameter('device', '/dev/sda'), '"privileged"'],
    ['no seccomp', parameter('security-opt', 'seccomp=unconfined'), '"privileged"'],
    ['the host’s processes', parameter('pid', 'host'), '"privileged"'],
    ['a bind mount', parameter('volume', '/:/host'), '"host-path"'],
    ['a mount', parameter('mount', 'type=bind,src=/,dst=/host'), '"host-path"'],
    ['the host’s network', parameter('net', 'host'), 'docker.network'],
    ['a flag with dashes', parameter('--privileged', 'true'), 'is not supported'],
  ])('%s as a flag of docker run is refused for all principals', (_name, more, expectedText) => {
    expect(refusalOf(more, holding(...PRIVILEGES))).toContain(expectedText);
  });

  test.each([
    ['unconfined seccomp', { seccomp: { unconfined: true } }, 'seccomp'],
    ['sharing the parent PID namespace', { share_pid_namespace: true }, 'share_pid_namespace'],
    ['sharing the parent IPC namespace', { ipc_mode: 'SHARE_PARENT' }, 'ipc_mode'],
  ])('%s is refused for all principals', (_name, linux_info, field) => {
    expect(refusalOf({ container: { linux_info } }, holding(...PRIVILEGES))).toContain(field);
  });
});

describe('a task cannot choose its namespace or identity', () => {
  const foreign = {
    metadata: { namespace: 'kube-system' },
    namespace: 'kube-system',
    serviceAccountName: 'admin',
    service_account: 'admin',
    labels: {
      labels: [
        { key: 'namespace', value: 'kube-system' },
        { key: 'mezzo.dev/role', value: 'other' },
        { key: 'serviceAccountName', value: 'admin' },
      ],
    },
    command: { value: 'x', user: 'root' },
  };

  test('fields that name another namespace or service account are ignored', () => {
    const pod = translatedPod(foreign);
    expect(pod.metadata.namespace).toBe('tenants');
    expect(pod.spec.serviceAccountName).toBeUndefined();
    expect(pod.spec.automountServiceAccountToken).toBe(false);
    expect(pod.metadata.labels?.['mezzo.dev/role']).toBe('eng.web');
    expect(pod.spec.securityContext).toMatchObject({ runAsNonRoot: true, runAsUser: 65534 });
  });

  test('the service account comes from the Framework object', () => {
    const context = { ...POD_CONTEXT, podTemplate: { serviceAccountName: 'workers' } };
    expect(translatedPod(foreign, context).spec.serviceAccountName).toBe('workers');
  });

  test("user 0 is ignored, so the operator's default user applies", () => {
    const pod = translatedPod({ command: { value: 'x', user: '0' } });
    expect(pod.spec.containers[0]?.securityContext).not.toHaveProperty('runAsUser');
  });
});

describe('with the permission for a privilege, the Pod gets that privilege and no other', () => {
  test('a privileged container', () => {
    const pod = translatedPod(dockerImage('x', { privileged: true }), holding('privileged'));
    expect(pod.spec.containers[0]?.securityContext).toEqual({
      privileged: true,
      allowPrivilegeEscalation: true,
    });
    expect(pod.spec.hostNetwork).toBeUndefined();
  });

  test('the host network', () => {
    const pod = translatedPod(dockerImage('x', { network: 'HOST' }), holding('host-network'));
    expect(pod.spec.hostNetwork).toBe(true);
  });

  test('a host path', () => {
    const more = { container: { volumes: [{ ...hostVolume, mode: 'RO' }] } };
    const pod = translatedPod(more, holding('host-path'));
    expect(pod.spec.volumes).toContainEqual({ name: 'sandbox-0', hostPath: { path: '/etc' } });
    expect(pod.spec.containers[0]?.volumeMounts).toContainEqual({
      name: 'sandbox-0',
      mountPath: '/host',
      readOnly: true,
    });
  });

  test('an added capability, with all others still dropped', () => {
    const pod = translatedPod(parameter('cap-add', 'NET_ADMIN'), holding('capabilities'));
    expect(pod.spec.containers[0]?.securityContext).toMatchObject({
      capabilities: { drop: ['ALL'], add: ['NET_ADMIN'] },
      allowPrivilegeEscalation: false,
    });
  });
});
