/** An entry of `metadata.managedFields`. */
export interface ManagedFields {
  readonly manager?: string;
  readonly operation?: string;
  readonly time?: string;
  readonly subresource?: string;
  readonly fieldsV1?: {
    readonly 'f:metadata'?: { readonly 'f:annotations'?: { readonly [key: string]: unknown } };
    readonly 'f:spec'?: {
      readonly 'f:role'?: unknown;
      readonly 'f:update'?: { readonly 'f:revision'?: unknown };
    };
  };
}

const LAST_APPLIED = 'f:kubectl.kubernetes.io/last-applied-configuration';

/**
 * True for a client that writes its manifest again and again: by server-side apply, by client-side
 * apply, or as Helm 3. Others create an object once, and may later patch it under the same name.
 */
const appliesManifests = ({ manager = '', operation, fieldsV1 }: ManagedFields): boolean =>
  operation === 'Apply' ||
  fieldsV1?.['f:metadata']?.['f:annotations']?.[LAST_APPLIED] !== undefined ||
  /^helm/i.test(manager);

/**
 * True if an applied manifest names `spec.update.revision`. Only a whole manifest sets the role,
 * which is required and immutable. A patch does not.
 */
export function declaresRevision(entry: ManagedFields): boolean {
  const spec = entry.fieldsV1?.['f:spec'];
  const isWhole = spec?.['f:role'] !== undefined;
  return isWhole && spec['f:update']?.['f:revision'] !== undefined && appliesManifests(entry);
}
