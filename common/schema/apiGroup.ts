/**
 * API group and version of every Mezzo kind. Imports no schema library, as the `mezzo` command is
 * installed without one.
 */
export const GROUP = 'mezzo.dev';
export const VERSION = 'v1alpha1';
export const API_VERSION = `${GROUP}/${VERSION}`;
