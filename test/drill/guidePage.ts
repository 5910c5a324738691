// Parses a page of the manual into the commands that a reader types and the output that the page
// promises.

/** A command as written on the page. */
export interface Command {
  readonly line: number;
  /** The heading above the command. */
  readonly section: string;
  readonly text: string;
  /**
   * Expected output. Each entry is a list of alternative texts, at least one of which must appear.
   */
  readonly shows: readonly (readonly string[])[];
  /** True if the command must return at least one result. */
  readonly finds: boolean;
}

/** In tables and in runbook prose, inline code that starts with one of these words is a command. */
const TYPED = /^(docker|git|helm|kubectl|mezzo|npm) /;

/**
 * Returns the commands in all shell blocks and tables, in page order. With `inProse`, commands
 * inside sentences are included too.
 */
export function commandsIn(page: string, { inProse = false } = {}): readonly Command[] {
  const lines = page.split('\n');
  const commands: Command[] = [];
  let section = '';
  let head: readonly string[] = [];
  for (let at = 0; at < lines.length; at += 1) {
    const line = lines[at] ?? '';
    if (line.startsWith('```')) {
      const end = lines.indexOf('```', at + 1);
      if (end < 0) throw new Error(`the block that begins in line ${at + 1} has no end`);
      const block = lines.slice(at + 1, end);
      const last = commands.at(-1);
      if (line === '```sh')
        for (const { offset, text } of typedIn(block))
          commands.push({
            line: at + 2 + offset,
            section,
            text,
            shows: [],
            finds: isReadOnly(text),
          });
      if (line === '```text' && last !== undefined)
        commands.splice(-1, 1, { ...last, shows: [...last.shows, ...sentencesOf(block)] });
      at = end;
    } else if (line.startsWith('#')) section = line.replace(/^#+ /, '');
    else if (line.startsWith('|')) {
      const cells = line.split(/(?<!\\)\|/).map((cell) => cell.trim());
      if (lines[at - 1]?.startsWith('|') === true)
        for (const typed of typedInRow(cells, head))
          commands.push({ line: at + 1, section, ...typed, finds: false });
      else head = cells;
    } else if (inProse)
      for (const text of codeIn(line).filter((code) => TYPED.test(code)))
        commands.push({ line: at + 1, section, text, shows: [], finds: isReadOnly(text) });
  }
  return commands;
}

/**
 * A command starts in the first column. It includes the indented lines that follow and any
 * here-document.
 */
function typedIn(block: readonly string[]): readonly { offset: number; text: string }[] {
  const typed: { offset: number; text: string }[] = [];
  let end: string | undefined;
  for (const [offset, line] of block.entries()) {
    const last = typed.at(-1);
    if (last !== undefined && (end !== undefined || /^(\s|done\b)/.test(line)))
      last.text += `\n${line}`;
    else if (/^[^#]/.test(line)) typed.push({ offset, text: line.replace(/\s{2,}#.*$/, '') });
    if (end === undefined) end = /<<'?(\w+)'?/.exec(line)?.[1];
    else if (line === end) end = undefined;
  }
  return typed;
}

/** Splits output into entries. An indented line continues the previous line. */
const sentencesOf = (block: readonly string[]): readonly (readonly string[])[] =>
  block
    .join('\n')
    .split(/\n(?!\s)/)
    .map((sentence) => [sentence]);

const codeIn = (text: string): readonly string[] =>
  [...text.matchAll(/`([^`]+)`/g)].map(([, code = '']) => code);

/**
 * Returns the commands in a table row. A command's expected output is the inline code in the column
 * named "shows". It can also be the inline code next to the command, as in
 * `` `command`: `seen` `` and `` `SEEN` columns of `command` ``.
 */
function typedInRow(
  cells: readonly string[],
  head: readonly string[],
): readonly Pick<Command, 'text' | 'shows'>[] {
  const column = cells[head.indexOf('shows')] ?? '';
  return cells.flatMap((cell) =>
    codeIn(cell)
      .filter((code) => TYPED.test(code))
      .map((text) => {
        const [before = '', after = ''] = cell.split(`\`${text}\``);
        const beside = [/`[^`]+`( \w+)? of $/.exec(before)?.[0], /^: (`.*)/.exec(after)?.[1]];
        const shows = [column, ...beside]
          .flatMap((said = '') => said.split(/(?<=`) and (?=`)/))
          .map(codeIn)
          .filter((texts) => texts.length > 0);
        return { text, shows };
      }),
  );
}

const READ_ONLY_COMMAND =
  /^(kubectl( -n \S+)? (get|describe|logs)|mezzo (doctor --admit|job why|role tree|survey|task history|top|what-if)|curl)\b/;

/** Whether a command is read-only, and so can be retried until it prints the expected output. */
export const isReadOnly = (command: string): boolean =>
  READ_ONLY_COMMAND.test(command) && !/ \|\s/.test(command);
