/** The scheduling gate of a stand-in. Nothing removes it, so a stand-in never runs. */
export const STAND_IN_GATE = 'mezzo.dev/stand-in';
/** The annotation that names the hold of a stand-in, as its `holdKey`. */
export const STAND_IN_FOR = 'mezzo.dev/stand-in-for';

interface PodOutline {
  readonly spec: { readonly schedulingGates?: readonly { readonly name: string }[] | undefined };
}

/** True for a Pod that keeps held room from the Pods that kube-scheduler places without Mezzo. */
export const isStandIn = ({ spec }: PodOutline): boolean =>
  spec.schedulingGates?.some(({ name }) => name === STAND_IN_GATE) === true;
