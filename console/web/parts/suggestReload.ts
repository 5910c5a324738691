import { showToast } from '../actions/showToast.ts';

/**
 * Asks the user to reload the page. Call it when a script chunk fails to load, which happens after
 * an upgrade has replaced the server's files.
 */
export const suggestReload = (): void =>
  void showToast(
    'Part of the page failed to load. Reload the page: the console may have been upgraded',
  );
