import { RUNNER_DIR, RUNNER_FILES } from '../processes/runnerLayout.ts';

export const MAX_ENTRIES = 2000;
/** The maximum that one exec reads of a file. */
export const PART_BYTES = 8 * 2 ** 20;
/** The content in an answer begins at a multiple of this size. */
export const BLOCK_BYTES = 16 * 1024;

/**
 * Prints the names in the current directory, each followed by a slash; `..` reports an error.
 * The script counts against the task's memory limit. A glob, GNU's find and BusyBox's ls would load
 * a huge directory into memory, whereas GNU's unsorted ls and BusyBox's find do not.
 */
const NAMES = String.raw`names() {
  if ls -dU --quoting-style=c . >/dev/null 2>&1; then
    need sed
    { ls -1AU --quoting-style=c || echo '".."'; } | head -n ${MAX_ENTRIES + 1} |
      sed 's/^"//; s/"$//; s/\\"/"/g; s/%/%%/g' | while IFS= read -r name; do printf "./$name/"; done
  else
    need find tr
    { find . -mindepth 1 -maxdepth 1 -print0 || printf '..\0'; } |
      tr '\000\n' '\n\000' | head -n ${MAX_ENTRIES + 1} | tr '\n\000' '/\n'
  fi
}`;

/** Prints `MODE SIZE MTIME ./NAME/` for each entry, and then the number of names. */
const LIST = `describe() { stat -c '%f %s %Y %n/' "$@" 2>/dev/null; }
list() {
  all=$(names) || exit
  count=0 IFS=/
  for name in $all; do
    case $name in .) continue ;; ..) exit 1 ;; esac
    count=$((count + 1))
    set -- "$@" "./$name"
    [ $# -lt 100 ] || { describe "$@"; set --; }
  done
  describe "$@"
  printf %s $count
}`;

/** Files in /proc and /sys have no true size, so they are read whole. */
const CONTENT = `content() {
  facts=$(stat -Lc '%s %d:%i:%W' /proc/self/fd/3) || exit
  set -- $facts
  if [ $1 -le 65536 ] && [ "$(stat -fc %b /proc/self/fd/3)" = 0 ]; then
    answer unsized
    head -c ${PART_BYTES + 1} <&3
  else
    [ $from -ge 0 ] || from=$(($1 + from > 0 ? $1 + from : 0))
    answer file "$facts"
    [ $from -ge $1 ] || dd bs=${BLOCK_BYTES} skip=$((from / ${BLOCK_BYTES})) count=$((length / ${BLOCK_BYTES} + 2)) <&3
  fi
}`;

/**
 * Arguments: a `pathArgument`, an offset (negative: from the end), and a length.
 * Output: kind, absolute path, link target and facts, each ended by a zero byte; then the entries or
 * the content. Only regular files are opened, because a pipe or a device could block or lose data.
 */
export const FILE_SCRIPT = String.raw`set -f
need stat head dd readlink
answer() { printf '%s\000' "$1" "$path" "$link" "$2"; }
${NAMES}
${LIST}
${CONTENT}
for sandbox in "$MESOS_SANDBOX" ${RUNNER_DIR}/${RUNNER_FILES.sandbox}; do [ -d "$sandbox" ] && cd "$sandbox"; done
path=$(printf %b/ "$1") from=$2 length=$3
path=${'${path%/}'}
case $path in /*) ;; *) path=${'${PWD%/}'}/$path ;; esac
link=$(readlink "$path" 2>/dev/null)
if [ ! -e "$path" ]; then
  case $(stat -L "$path" 2>&1) in *'Permission denied') answer denied ;; *) answer missing ;; esac
elif [ -d "$path" ]; then
  if [ -r "$path" ] && cd "$path"; then path=$PWD; answer directory; list; else answer denied; fi
elif [ ! -f "$path" ]; then answer special "$(stat -Lc %f "$path")"
elif [ ! -r "$path" ]; then answer denied
else content 3<"$path" || exit
fi`;
