import {
  CRON_FIELDS,
  RANGE_MUST,
  SCHEDULE_MUST,
  SHORTHANDS,
} from '../../../common/schema/crd/cronFields.ts';
import type { Findings } from './types.ts';

/**
 * Normalizes a cron expression to the form that the API server accepts. Records a problem if the
 * API server would still reject the expression.
 */
export function cronLineOf(text: string | undefined, findings: Findings): string {
  const line = (text ?? '')
    .trim()
    .replaceAll(/\s+/g, ' ')
    .replaceAll('?', '*')
    .replace(/^@midnight$/, '@daily');
  const fault = faultOf(line);
  if (fault !== undefined) findings.problem(`schedule ${line}: ${fault}`);
  return line;
}

function faultOf(line: string): string | undefined {
  if (line.startsWith('@every '))
    return 'write the times, such as */5 * * * * for every five minutes';
  if (new RegExp(SHORTHANDS).test(line)) return undefined;
  const fields = line.split(' ');
  if (fields.length !== CRON_FIELDS.length) return SCHEDULE_MUST;
  const ranges = [...line.matchAll(/(\d+)-(\d+)/g)];
  if (ranges.some(([, from, to]) => Number(from) > Number(to))) return RANGE_MUST;
  const wrong = CRON_FIELDS.find(({ pattern }, at) => !regExpOf(pattern).test(fields[at] ?? ''));
  return wrong?.must;
}

/**
 * Compiles an RE2 pattern. Older Node versions lack RE2's `(?i:` syntax, so the whole pattern is
 * made case-insensitive.
 */
const regExpOf = (pattern: string): RegExp => new RegExp(pattern.replaceAll('(?i:', '(?:'), 'i');

/**
 * Returns the time zone name, or undefined if none is given. Records a problem if the name is
 * invalid.
 */
export function timeZoneOf(zone: string | undefined, findings: Findings): string | undefined {
  if (zone === undefined || zone === '') return undefined;
  if (!isZone(zone))
    findings.problem(`time zone ${zone}: use an IANA time zone name, such as Europe/Rome`);
  return zone;
}

function isZone(zone: string): boolean {
  // The API server does not accept an offset such as +02:00 as a time zone.
  if (!/^[A-Z]/i.test(zone)) return false;
  try {
    new Date(0).toLocaleString('en', { timeZone: zone });
    return true;
  } catch {
    return false;
  }
}
