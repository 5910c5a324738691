import type { Container, Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { PortRange } from './podConfig.ts';

/** Returns a Pod's host ports. If `containers` is given, only those containers are considered. */
export function hostPortsOf(
  pod: Pod,
  containers: readonly Container[] = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])],
): readonly number[] {
  return containers.flatMap(({ ports = [] }) =>
    ports.flatMap(({ hostPort, containerPort }) =>
      pod.spec.hostNetwork === true ? [containerPort] : (hostPort ?? []),
    ),
  );
}

/** Removes the given ports from the ranges. The result is in order. */
export function without(
  ranges: readonly PortRange[],
  ports: ReadonlySet<number>,
): readonly PortRange[] {
  const single = [...ports].toSorted((left, right) => left - right);
  return minus(
    ranges,
    single.map((port) => ({ begin: port, end: port })),
  );
}

/** Removes the ranges in `cuts` from `ranges`. The result is in order. */
export function minus(
  ranges: readonly PortRange[],
  cuts: readonly PortRange[],
): readonly PortRange[] {
  let left = ranges;
  for (const cut of cuts) {
    left = left.flatMap(({ begin, end }) =>
      cut.end < begin || cut.begin > end
        ? [{ begin, end }]
        : [
            ...(cut.begin > begin ? [{ begin, end: cut.begin - 1 }] : []),
            ...(cut.end < end ? [{ begin: cut.end + 1, end }] : []),
          ],
    );
  }
  return left;
}

/** Merges ranges into the fewest that cover the same ports, in order. */
export function joined(ranges: readonly PortRange[]): readonly PortRange[] {
  const all: { begin: number; end: number }[] = [];
  for (const { begin, end } of ranges.toSorted((left, right) => left.begin - right.begin)) {
    const last = all.at(-1);
    if (last !== undefined && begin <= last.end + 1) last.end = Math.max(last.end, end);
    else all.push({ begin, end });
  }
  return all;
}

export const rangesOf = (ports: readonly number[]): readonly PortRange[] =>
  joined(ports.map((port) => ({ begin: port, end: port })));
