import { isEmpty, min, type Resources, sumOf } from '../../../../common/model/resources.ts';
import type { DeviceRequest } from '../../../../common/schema/kubeObjects.ts';
import { devicesOf, ONE_DEVICE } from '../../capacity/devices/devices.ts';
import type { ClaimsVerdict } from './decideClaims.ts';
import type { DeviceFacts } from './decideDevices.ts';
import { needOf } from './deviceRoom.ts';

/** The resource that devices count as, by DeviceClass and by driver. */
interface Mapping {
  readonly byClass: Readonly<Record<string, string>>;
  readonly byDriver: ReadonlyMap<string, string>;
}

/**
 * Adds the resources that a task is charged for its devices: the least that its claims can get. If
 * any devices of these amounts satisfy the claims, the task waits for them like for any resource,
 * and can therefore preempt. Otherwise it still waits until devices are free.
 */
export function decideDeviceCharge(
  verdict: ClaimsVerdict,
  { asked, classes, slices }: DeviceFacts,
  { byClass, byDriver }: Mapping,
): ClaimsVerdict {
  const counted = new Map<string | undefined, string>(byDriver);
  // Such devices are in no agent's capacity, so a charged task could never get them.
  for (const { driver, place, isShared } of devicesOf(slices))
    if (isShared || place.nodeName === undefined) counted.delete(driver);
  const chargeOf = (request: DeviceRequest): Resources => {
    const [choices = []] = needOf(request, classes);
    const amounts = choices.map(({ driver, count }): Resources => {
      const resource = counted.get(driver);
      return resource === undefined ? {} : { [resource]: count * ONE_DEVICE };
    });
    return amounts.length === 0 ? {} : amounts.reduce(min);
  };
  const own = asked.filter(({ shared }) => shared === undefined);
  const requests = own.flatMap((claim) => claim.requests);
  const charges = requests.map(chargeOf);
  const devices = sumOf(charges);
  if (isEmpty(devices)) return verdict;
  const isPlain = ({ exactly }: DeviceRequest): boolean =>
    exactly !== undefined &&
    Object.hasOwn(byClass, exactly.deviceClassName) &&
    exactly.allocationMode !== 'All' &&
    (exactly.selectors ?? []).length === 0;
  if (own.length < asked.length || charges.some(isEmpty) || !requests.every(isPlain))
    return { ...verdict, devices };
  return { ...waitingByAmount(verdict), devices };
}

/**
 * Lets the amounts decide where the task fits. A tainted device counts in its node's capacity, so a
 * node with 4 devices, 3 taken and 1 tainted, seems to have one left. Such a node needs a free device.
 */
function waitingByAmount(verdict: ClaimsVerdict): ClaimsVerdict {
  const { busy: _busy, most: _most, ...rest } = verdict;
  const { constraints, onceFreed = constraints, tainted = [] } = verdict;
  if (tainted.length === 0) return { ...rest, constraints: onceFreed };
  const hostsOf = (some: ClaimsVerdict['constraints']) => some.flatMap(({ values = [] }) => values);
  const isTainted = new Set(tainted);
  const clean = hostsOf(onceFreed).filter((host) => !isTainted.has(host));
  if (clean.length === 0) return verdict;
  const values = [...new Set([...clean, ...hostsOf(constraints)])];
  return { ...rest, constraints: onceFreed.map((hosts) => ({ ...hosts, values })) };
}
