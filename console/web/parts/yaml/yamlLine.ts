export interface YamlPart {
  readonly text: string;
  readonly kind?: 'key' | 'comment';
}

/**
 * Splits a line of YAML for syntax colours. Lines of text blocks may be taken for keys, which does
 * no harm.
 */
export function yamlLine(line: string): readonly YamlPart[] {
  if (/^\s*#/.test(line)) return [{ text: line, kind: 'comment' }];
  const [, before = '', key = '', after = ''] =
    /^(\s*(?:- )*)([^\s:#'"][^:#]*:)(?=\s|$)(.*)$/.exec(line) ?? [];
  if (key === '') return [{ text: line }];
  return [{ text: before }, { text: key, kind: 'key' }, { text: after }];
}
