/** The format of `cli/releases/*.yaml`, which `npm run generate` derives from released CRDs. */

/** What a release accepts in one field. */
export interface ReleasedField {
  /** Names of the fields that an object must have. */
  readonly required?: readonly string[];
  readonly enum?: readonly string[];
  readonly pattern?: string;
  readonly min?: number;
  /** The largest number, or the maximum size of a text, list or map. */
  readonly max?: number;
  /** True for an object of Kubernetes, such as a podTemplate, which may hold any field. */
  readonly open?: true;
}

/** Fields by path. `[]` stands for the entries of a list, and `.*` for those of a map. */
export type ReleasedKind = { readonly [path: string]: ReleasedField };

export interface ReleasedFields {
  /** True if the release keeps settings of later ones, and leaves their objects alone. */
  readonly keepsLaterSettings: boolean;
  readonly kinds: { readonly [kind: string]: ReleasedKind };
}
