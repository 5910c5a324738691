import {
  CRON_FIELDS,
  RANGE_MUST,
  SCHEDULE_MUST,
  SHORTHANDS,
} from '../../../common/schema/crd/cronFields.ts';
import type { Findings } from './types.ts';

/** A line of cron in the form that the API server accepts. One that it would refuse is a problem. */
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

/** Older versions of Node lack RE2's syntax for a part that ignores case. */
const regExpOf = (pattern: string): RegExp => new RegExp(pattern.replaceAll('(?i:', '(?:'), 'i');

/** The name of a time zone; undefined where none is given. An invalid one is a problem. */
export function timeZoneOf(zone: string | undefined, findings: Findings): string | undefined {
  if (zone === undefined || zone === '') return undefined;
  if (!isZone(zone))
    findings.problem(`time zone ${zone}: write the name of one, such as Europe/Rome`);
  return zone;
}

function isZone(zone: string): boolean {
  // An offset such as +02:00 is none to the API server.
  if (!/^[A-Z]/i.test(zone)) return false;
  try {
    new Date(0).toLocaleString('en', { timeZone: zone });
    return true;
  } catch {
    return false;
  }
}
