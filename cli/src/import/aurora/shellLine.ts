import type { Findings } from '../types.ts';

/** Rewrites the command lines of Thermos, which ran them with `/bin/bash -c`. */

/** The `{{names}}` that differ between tasks, and the variables that replace them. */
export const TASK_VARIABLES: ReadonlyMap<string, string> = new Map([
  ['mesos.instance', 'MEZZO_INSTANCE'],
  ['mesos.hostname', 'HOSTNAME'],
  ['thermos.task_id', 'HOSTNAME'],
]);

/** Removes the indentation that all lines share. */
export function dedented(text: string): string {
  const lines = text.split('\n');
  const indent = lines
    .map((line) => line.search(/\S/))
    .reduce((least, width) => (width < 0 ? least : Math.min(least, width)), text.length);
  return lines.map((line) => line.slice(indent)).join('\n');
}

/** A part of a command line, and how the shell reads variables in it. */
interface Piece {
  readonly text: string;
  readonly quoting: 'none' | 'double' | 'single' | 'document' | 'literalDocument';
}

const UNQUOTED =
  /\\[^]|'[^']*'?|(?<!\S)#.*|<<<|<<-?[ \t]*(['"\\]?)([\w.-]+)['"]?|[^\\'"#<()\n]+|[^]/y;
const DOUBLE_QUOTED = /\\[^]|\$\(|[^\\"$]+|[^]/y;

/** Splits a command line at its quotes, comments, substitutions and here-documents. */
function piecesOf(line: string): readonly Piece[] {
  const pieces: Piece[] = [];
  const closers: string[] = [];
  const documents: RegExpExecArray[] = [];
  let at = 0;
  const add = (text: string, quoting: Piece['quoting']): void => {
    pieces.push({ text, quoting });
    at += text.length;
  };
  while (at < line.length) {
    const isQuoted = closers.at(-1) === '"';
    const pattern = isQuoted ? DOUBLE_QUOTED : UNQUOTED;
    pattern.lastIndex = at;
    const match = pattern.exec(line) as RegExpExecArray;
    const [text, , delimiter] = match;
    add(text, isQuoted ? 'double' : text.startsWith("'") ? 'single' : 'none');
    if (text === closers.at(-1)) closers.pop();
    else if (text === '"') closers.push('"');
    else if (text === (isQuoted ? '$(' : '(')) closers.push(')');
    else if (delimiter !== undefined) documents.push(match);
    else if (text === '\n' && !isQuoted)
      for (const start of documents.splice(0)) {
        const body = documentIn(line.slice(at), start);
        add(body.text, body.quoting);
      }
  }
  return pieces;
}

function documentIn(rest: string, [, quote, delimiter]: RegExpExecArray): Piece {
  const end = new RegExp(`^\\t*${delimiter}$`, 'm').exec(rest);
  return {
    text: end === null ? rest : rest.slice(0, end.index + end[0].length),
    quoting: quote === '' ? 'document' : 'literalDocument',
  };
}

/**
 * Replaces the names of the task with variables. Thermos replaced them before the shell read the
 * line, so they also had a value between single quotes. Removes indentation unless it is quoted.
 */
export function withTaskVariables(line: string, findings: Findings): string {
  const pieces = piecesOf(line);
  const rewritten = pieces.map((piece) => rewrittenPiece(piece, findings)).join('');
  const keepsIndent =
    /\S\\\n/.test(line) ||
    pieces.some(({ text, quoting }) => quoting !== 'none' && text.includes('\n'));
  return keepsIndent ? rewritten : dedented(rewritten).trim();
}

function rewrittenPiece({ text, quoting }: Piece, findings: Findings): string {
  return text.replaceAll(/\{\{ *([\w.]+) *\}\}/g, (whole, name: string, at: number) => {
    const variable = TASK_VARIABLES.get(name);
    if (variable === undefined) return whole;
    if (variable === 'HOSTNAME')
      findings.note(`{{${name}}} became $HOSTNAME, which is the host name of the task's Pod`);
    if (quoting === 'literalDocument')
      findings.problem(
        `{{${name}}} becomes $${variable}, which a quoted here-document does not expand: remove the quotes from its delimiter`,
      );
    if (quoting === 'single') return `'"$${variable}"'`;
    return /[\w{]/.test(text.charAt(at + whole.length)) ? `\${${variable}}` : `$${variable}`;
  });
}

/** Syntax that a POSIX shell rejects, or reads otherwise than bash does. */
const BASH_SYNTAX: readonly RegExp[] = [
  /\[\[|<<<|[<>]\(|&>|>&(?![\d-])|\|&|\$['[]|(?<!\$)\(\(|\w\+?=\(|\w\+=| == |\/dev\/(tcp|udp)\//,
  /\b(?<=(?:^|[;&|({`]|\b(?:if|then|else|do))[ \t]{0,40})(source|function|declare|typeset|let|pushd|popd|shopt|disown|mapfile|readarray|time)(?= |;|$)/m,
  /\b(pipefail|echo -[neE]*e|exec -[acl]|read -[a-qs-z]|SIG[A-Z]{3,4}|ERR\b)/,
  /\$\{?(RANDOM|SECONDS|E?UID|PIPESTATUS|OSTYPE|BASH\w*)\b/,
  /\$\{(!|\w+([[/^,]|:[^-=?+]))/,
  /(?<!\$)\{[\w./-]{0,99}(,|\.\.)[\w.,/-]{0,999}\}/,
  /(?<=\becho\b.{0,200})\\[a-z0\\]/,
];

/** Runs its next argument with bash if the image has bash, and otherwise with sh. */
const PREFER_BASH = ['/bin/sh', '-c', 'exec "$(command -v bash || echo /bin/sh)" -c "$0"'];

/** Returns the command for a line that uses the syntax of bash; undefined for any other line. */
export function bashCommandOf(
  line: string,
  subject: string,
  findings: Findings,
): readonly string[] | undefined {
  const [syntax] = BASH_SYNTAX.flatMap((pattern) => pattern.exec(line)?.[0] ?? []);
  if (syntax === undefined) return undefined;
  findings.note(
    `${subject} seems to need bash, for \`${syntax.trim()}\`: it runs with bash if the image has it, and otherwise with /bin/sh`,
  );
  return [...PREFER_BASH, line];
}
