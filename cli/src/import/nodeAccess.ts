import type { Fields } from './fields.ts';
import type { Findings } from './types.ts';

/**
 * Capabilities that any job's Pod may add. The list comes from the Pod Security level `baseline`.
 */
const COMMON_CAPABILITIES: ReadonlySet<string> = new Set([
  'AUDIT_WRITE',
  'CHOWN',
  'DAC_OVERRIDE',
  'FOWNER',
  'FSETID',
  'KILL',
  'MKNOD',
  'NET_BIND_SERVICE',
  'SETFCAP',
  'SETGID',
  'SETPCAP',
  'SETUID',
  'SYS_CHROOT',
]);

const SELINUX_TYPE = /^(|container(_init|_kvm|_engine)?_t)$/;

/**
 * Adds a note about the privileges that the Pod needs. The chart's `pod-rules` policy denies them
 * by default.
 */
export function noteNodeAccess(pod: Fields, findings: Findings): void {
  const asked = privilegesOf(pod);
  if (asked.length > 0)
    findings.note(
      `its Pods need node privileges, and are rejected until the chart value rbac.taskPrivileges grants their namespace these privileges: ${asked.join(', ')}`,
    );
}

function privilegesOf(pod: Fields): readonly string[] {
  const containers = [...pod.objects('containers'), ...pod.objects('initContainers')];
  const contexts = [pod, ...containers].map((holder) => holder.at('securityContext'));
  if (pod.isTrue('hostPID') || pod.isTrue('hostIPC') || contexts.some(isPrivileged))
    return ['privileged'];
  const added = contexts.flatMap((context) => context.at('capabilities').texts('add'));
  const asks: { readonly [privilege: string]: boolean } = {
    'host-path': pod.objects('volumes').some((volume) => volume.has('hostPath')),
    'host-network': pod.isTrue('hostNetwork'),
    capabilities: added.some((capability) => !COMMON_CAPABILITIES.has(capability)),
    'system-priority': pod.text('priorityClassName')?.startsWith('system-') === true,
  };
  return Object.keys(asks).filter((privilege) => asks[privilege]);
}

const isPrivileged = (context: Fields): boolean =>
  context.isTrue('privileged') ||
  (context.text('procMount') ?? 'Default') !== 'Default' ||
  context.at('windowsOptions').isTrue('hostProcess') ||
  context.at('appArmorProfile').text('type') === 'Unconfined' ||
  !SELINUX_TYPE.test(context.at('seLinuxOptions').text('type') ?? '');
