import type { DeviceFaults } from '../../../../common/model/devicePause.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';

export const DEVICES_READY = 'DevicesReady';

/** Returns the condition of an agent whose devices are paused or on trial. Others have none. */
export function devicesCondition(faults: DeviceFaults | undefined): ConditionValue | undefined {
  const { paused = [], onTrial = [] } = faults ?? {};
  const cause = 'the kubelet has rejected several Pods in a row (UnexpectedAdmissionError)';
  if (paused.length > 0) {
    const pauses = paused.map(({ resource, until }) => `${resource} until ${until}`).join(' or ');
    const message = `${cause}, so the node gets no task with ${pauses}; running tasks stay. Check its devices and its device plugin`;
    return { type: DEVICES_READY, status: 'False', reason: 'DevicesPaused', message };
  }
  if (onTrial.length === 0) return undefined;
  const names = onTrial.map(({ resource }) => resource).join(' or ');
  const message = `${cause}; the next task with ${names} shows whether the node is repaired`;
  return { type: DEVICES_READY, status: 'Unknown', reason: 'DevicesOnTrial', message };
}
