/**
 * API group and version of every Mezzo kind. This file imports no schema library, because the
 * `mezzo` command is installed without that dependency.
 */
export const GROUP = 'mezzo.dev';
export const VERSION = 'v1alpha1';
export const API_VERSION = `${GROUP}/${VERSION}`;
