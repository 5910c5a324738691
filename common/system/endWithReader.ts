/**
 * Ends the program quietly when its output pipe is closed, as in `mezzo job list | head -1`.
 * Without this, Node prints a stack trace. Calling this function again replaces the `end` callback;
 * `mezzo up` needs that, because it continues as another program.
 */
export function endWithReader(end: () => void = () => process.exit()): void {
  let hasEnded = false;
  const onError = (error: NodeJS.ErrnoException): void => {
    if (error.code !== 'EPIPE') throw error;
    if (hasEnded) return;
    hasEnded = true;
    end();
  };
  for (const output of [process.stdout, process.stderr])
    output.removeAllListeners('error').on('error', onError);
}
