export interface YamlPart {
  readonly text: string;
  readonly kind?: 'key' | 'comment';
}

/**
 * Splits a line of YAML for syntax highlighting. A line inside a text block may be mistaken for a
 * key, which is harmless.
 */
export function yamlLine(line: string): readonly YamlPart[] {
  if (/^\s*#/.test(line)) return [{ text: line, kind: 'comment' }];
  const [, before = '', key = '', after = ''] =
    /^(\s*(?:- )*)([^\s:#'"][^:#]*:)(?=\s|$)(.*)$/.exec(line) ?? [];
  if (key === '') return [{ text: line }];
  return [{ text: before }, { text: key, kind: 'key' }, { text: after }];
}
