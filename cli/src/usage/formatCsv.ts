type Cell = string | number;

/** Formats rows as CSV. Text that a spreadsheet would run as a formula gets a leading apostrophe. */
export const formatCsv = (rows: readonly (readonly Cell[])[]): string =>
  rows.map((row) => row.map(formatCell).join(',')).join('\n');

function formatCell(cell: Cell): string {
  if (typeof cell === 'number') return String(cell);
  // In some locales a semicolon separates cells, so a formula may also begin after one.
  const text = cell.replace(/\p{Cc}/gu, ' ').replace(/(^|;)(?=[\s"]*[=+\-@])/g, "$1'");
  return /[",;]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
