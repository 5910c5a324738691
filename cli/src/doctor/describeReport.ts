import { fewOf } from '../inventory/unread.ts';
import type { TableStyle } from '../table.ts';
import { wrap } from '../terminal.ts';
import type { Finding, Report } from './decideReport.ts';

const MAX_CASES = 3;
const DEFAULT_WIDTH = 120;

/** Wraps text with a hanging indent. A user's line break must not pass for a line of the report. */
const paragraph = (indent: string, text: string, { width = DEFAULT_WIDTH }: TableStyle): string =>
  indent + wrap(text.replace(/\s+/g, ' '), width - indent.length - 2).join(`\n${indent}  `);

const listed = (names: readonly string[], { isWide }: TableStyle): string =>
  isWide ? names.join(', ') : fewOf(names);

function describeFinding(
  { check, severity, problem, remedy, cases }: Finding,
  style: TableStyle,
): string {
  const shown = style.isWide ? cases : cases.slice(0, MAX_CASES);
  const isBrief = severity === 'advice' && !style.isWide;
  const hasDetails = !isBrief && cases.some(({ detail }) => detail !== undefined);
  const places = hasDetails
    ? ''
    : ` (${listed(
        cases.map(({ where }) => where),
        style,
      )})`;
  const details = shown.map(({ where, detail }) => `- ${where}: ${detail}`);
  if (shown.length < cases.length) details.push(`- and ${cases.length - shown.length} more`);
  const commands = new Set(isBrief ? [] : shown.flatMap(({ command }) => command ?? []));
  return [
    paragraph('', `${severity} ${check}${places}: ${problem}`, style),
    ...[...(hasDetails ? details : []), `Remedy: ${remedy}`].map((line) =>
      paragraph('  ', line, style),
    ),
    ...Array.from(commands, (command) => `    $ ${command}`),
  ].join('\n');
}

const isFolded = ({ severity, cases }: Finding): boolean =>
  cases.length > MAX_CASES ||
  (severity === 'advice' && cases.some(({ command, detail }) => command ?? detail));

export function describeReport({ findings, unchecked }: Report, style: TableStyle = {}): string {
  const blocks = [
    ...findings.map((finding) => describeFinding(finding, style)),
    ...unchecked.map(({ why, checks }) =>
      paragraph('', `not checked (${listed(checks, style)}): ${why}`, style),
    ),
  ];
  if (!style.isWide && findings.some(isFolded))
    blocks.push('-o wide shows every case and command.');
  return blocks.join('\n\n') || 'Nothing needs attention.';
}
