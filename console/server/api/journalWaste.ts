import { OperatorAway, OperatorRefusal } from '../../../common/http/operatorClient.ts';
import {
  groupUsage,
  seenUsage,
  USAGE_REPORT_PATH,
  type UsageFigures,
  type UsageRow,
} from '../../../common/model/usageRows.ts';
import type { UsageReport } from '../../../common/schema/http/usageReport.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { ROLES } from '../../../common/schema/mezzoKinds.ts';
import { decideWaste } from '../../decideWaste.ts';
import type { Waste, WasteRow } from '../../wire.ts';
import type { Session } from '../session/sessions.ts';
import type { ApiContext } from './context.ts';

/** A user who may not list all Pods is checked for this many namespaces, the most wasteful first. */
const MAX_NAMESPACES = 256;

/** The name of a resource in the figures, and the console's units: thousandths of a CPU, and bytes. */
const UNITS = { cpus: ['Cpu', 1000], mem: ['MemoryGib', 2 ** 30] } as const;

/** Returns the rows of `mezzo usage --by job`; undefined if the operator has no journal or is away. */
export async function readUsageRows(
  { operator, clock }: Pick<ApiContext, 'operator' | 'clock'>,
  days: number,
): Promise<readonly UsageRow[] | undefined> {
  const [from, to] = [days, 0].map((ago) => new Date(clock.nowMs() - ago * 86_400_000));
  const query = `by=job&from=${from?.toISOString()}&to=${to?.toISOString()}`;
  try {
    const text = await operator.text(`${USAGE_REPORT_PATH}?${query}`);
    return (JSON.parse(text) as UsageReport<UsageRow>).rows;
  } catch (error) {
    if (error instanceof OperatorRefusal || error instanceof OperatorAway) return undefined;
    throw error;
  }
}

/** Returns the rows that a user may see. The console reads the journal with its own account. */
export async function seenRows(
  { visibilities }: Pick<ApiContext, 'visibilities'>,
  session: Session,
  rows: readonly UsageRow[],
): Promise<readonly UsageRow[]> {
  const roles = await visibilities.mayList(session, ROLES);
  if (await visibilities.mayList(session, PODS))
    return seenUsage(rows, { roles, namespace: () => true });
  const names = [...new Set(rows.flatMap((row) => row.namespace || []))].slice(0, MAX_NAMESPACES);
  const mays = await Promise.all(names.map((name) => visibilities.mayList(session, PODS, name)));
  const listable = new Set(names.filter((_name, at) => mays[at]));
  return seenUsage(rows, { roles, namespace: (name) => listable.has(name) });
}

export function wasteIn(rows: readonly UsageRow[], resource: keyof typeof UNITS): Waste {
  const [of, units] = UNITS[resource];
  const named = (name: string, row: UsageFigures): WasteRow => ({
    name,
    allocated: (row[`allocated${of}Hours`] - row[`unmeasured${of}Hours`]) * units,
    used: row[`used${of}Hours`] * units,
    unused: row[`unused${of}Hours`] * units,
  });
  const jobs = groupUsage(rows, ['kind', 'namespace', 'job']);
  return {
    source: 'journal',
    jobs: decideWaste(jobs.map((row) => named(`${row.kind}/${row.namespace}/${row.job}`, row))),
    roles: decideWaste(groupUsage(rows, ['role']).map((row) => named(row.role, row))),
  };
}
