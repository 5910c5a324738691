/**
 * Kubernetes does not record who deletes an object. A client that sets this annotation just before
 * the deletion is named in the journal, by its field manager. The value must be new each time.
 */
export const DELETION_NOTICE = 'mezzo.dev/deletion-notice';
