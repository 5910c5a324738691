/** The scheduling gate of a blocking Pod. Nothing removes it, so a blocking Pod never runs. */
export const BLOCKING_POD_GATE = 'mezzo.dev/stand-in';
/** The annotation that names the hold of a blocking Pod, as its `holdKey`. */
export const BLOCKING_POD_FOR = 'mezzo.dev/stand-in-for';

interface PodOutline {
  readonly spec: { readonly schedulingGates?: readonly { readonly name: string }[] | undefined };
}

/** True for a Pod that keeps held room from the Pods that kube-scheduler places without Mezzo. */
export const isBlockingPod = ({ spec }: PodOutline): boolean =>
  spec.schedulingGates?.some(({ name }) => name === BLOCKING_POD_GATE) === true;
