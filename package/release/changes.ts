/** The newest section of CHANGELOG.md. */
export interface Changes {
  /** A version, or `Unreleased`. */
  readonly heading: string;
  /** The section as a standalone Markdown page. */
  readonly notes: string;
}

export function newestChanges(changelog: string): Changes {
  const [, section = 'nothing'] = changelog.split(/^## /m);
  const [heading = '', ...lines] = section.trimEnd().split('\n');
  const body = lines.map((line) => line.replace(/^### /, '## '));
  return { heading, notes: `${[`# Mezzo ${heading}`, ...body].join('\n')}\n` };
}
