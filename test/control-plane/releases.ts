/** One release of each tested Kubernetes version, from the oldest to the newest. The long tests use all of them. */
export const RELEASES = ['1.34.1', '1.35.0', '1.36.2', '1.37.0', '1.38.0'];
