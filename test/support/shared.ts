import type { ControlPlane } from '../control-plane/start.ts';

interface Shared {
  controlPlane?: ControlPlane;
  /** The folder with the operator's kubeconfig. */
  folder?: string;
}

/** Values that the global set-up passes to the global tear-down. */
export const shared: Shared = {};
