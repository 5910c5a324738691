/** The label by which a release's cluster-wide objects are found. No tenant can write such an object. */
export const OF_OPERATORS = { labelSelector: 'app.kubernetes.io/component=operator' } as const;

interface Account {
  readonly name?: string | undefined;
  readonly namespace?: string | undefined;
}

/** The part of the chart's FlowSchema that shows where a release is installed. */
export interface OperatorFlowSchema {
  readonly spec?: {
    readonly rules?: readonly {
      readonly subjects: readonly { readonly serviceAccount?: Account }[];
    }[];
  };
}

/** Returns the operator's service account. */
export const accountIn = ({ spec }: OperatorFlowSchema): Account | undefined =>
  spec?.rules?.[0]?.subjects[0]?.serviceAccount;
