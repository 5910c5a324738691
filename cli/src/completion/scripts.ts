import type { Level, OptionChoice } from './levels.ts';

/** Quotes a text for the shell. */
const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

const flagsOf = ({ short, long }: OptionChoice): readonly string[] => [
  ...(short === undefined ? [] : [`-${short}`]),
  `--${long}`,
];

/** Joins the command paths into a `case` pattern for bash and zsh. */
const pathsOf = (levels: readonly Level[]): string =>
  levels.map(({ path }) => quoted(path)).join('|');

/**
 * Returns shell code that finds the current completion level. It ignores words that are not part of
 * a command name, such as option values.
 */
const findLevel = (levels: readonly Level[], words: string): string => `  local level=mezzo word
  for word in ${words}; do
    case "$level $word" in
      ${pathsOf(levels)}) level="$level $word" ;;
    esac
  done`;

const bash = (levels: readonly Level[]): string => `# bash: source <(mezzo completion bash)
_mezzo() {
${findLevel(levels, '"${COMP_WORDS[@]:1:COMP_CWORD-1}"')}
  local choices=
  case "$level" in
${levels
  .map(({ path, choices, options }) => {
    const words = [...choices.map(({ word }) => word), ...options.flatMap(flagsOf)];
    return `    ${quoted(path)}) choices=${quoted(words.join(' '))} ;;`;
  })
  .join('\n')}
  esac
  COMPREPLY=($(compgen -W "$choices" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _mezzo mezzo
`;

const zsh = (
  levels: readonly Level[],
): string => `# zsh, after compinit: source <(mezzo completion zsh)
_mezzo() {
${findLevel(levels, '"${(@)words[2,CURRENT-1]}"')}
  local -a choices
  case "$level" in
${levels
  .map(({ path, choices, options }) => {
    const described = [
      ...choices.map(({ word, does }) => `${word}:${does}`),
      ...options.flatMap((option) => flagsOf(option).map((flag) => `${flag}:${option.does}`)),
    ];
    return `    ${quoted(path)}) choices=(${described.map(quoted).join(' ')}) ;;`;
  })
  .join('\n')}
  esac
  _describe mezzo choices || _files
}
compdef _mezzo mezzo
`;

const fish = (levels: readonly Level[]): string => `# fish: mezzo completion fish | source
function __mezzo_at
  set -l level mezzo
  for word in (commandline -opc)
    switch "$level $word"
      case ${levels.map(({ path }) => `'${path}'`).join(' ')}
        set level "$level $word"
    end
  end
  test "$level" = "$argv"
end
${levels.flatMap(fishLines).join('\n')}
`;

function fishLines({ path, choices, options }: Level): readonly string[] {
  const at = `complete -c mezzo -n '__mezzo_at ${path}'`;
  return [
    ...choices.map(({ word, does }) => `${at} -f -a ${word} -d ${fishWord(does)}`),
    ...options.map(({ short, long, takesValue, does }) =>
      [
        at,
        ...(short === undefined ? [] : [`-s ${short}`]),
        `-l ${long}`,
        ...(takesValue ? ['-r'] : []),
        `-d ${fishWord(does)}`,
      ].join(' '),
    ),
  ];
}

/** Inside single quotes, fish treats the backslash as an escape. */
const fishWord = (text: string): string =>
  `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;

/** Generates the completion script of each shell. */
export const SCRIPTS: { readonly [shell: string]: (levels: readonly Level[]) => string } = {
  bash,
  zsh,
  fish,
};
