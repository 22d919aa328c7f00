/** Where a provider's control-plane template keeps the audit settings. Fields are JSON pointers. */
export interface Layout {
  files: string;
  flags: string;
  /** Unset if the provider mounts the paths in the flags by itself. */
  volumes?: string;
  /** A field that the provider's webhook does not allow to be removed again. */
  permanent?: string;
  policyDir: string;
  /** Set if kube-apiserver can write its log only below this folder under SELinux. */
  selinuxLogDir?: string;
  /** Returns the list item for a flag. Unset if the flags are a map. */
  formatFlag?: (name: string, value: string) => unknown;
}

export const SPEC = '/spec/template/spec';
const KUBEADM = `${SPEC}/kubeadmConfigSpec`;

const KUBEADM_LAYOUT: Layout = {
  files: `${KUBEADM}/files`,
  flags: `${KUBEADM}/clusterConfiguration/apiServer/extraArgs`,
  volumes: `${KUBEADM}/clusterConfiguration/apiServer/extraVolumes`,
  permanent: `${KUBEADM}/clusterConfiguration`,
  policyDir: '/etc/kubernetes/audit',
};

/** The key has an API version if the layout depends on it. */
export const LAYOUTS: ReadonlyMap<string, Layout> = new Map(
  Object.entries<Layout>({
    'KubeadmControlPlaneTemplate v1beta1': KUBEADM_LAYOUT,
    'KubeadmControlPlaneTemplate v1beta2': {
      ...KUBEADM_LAYOUT,
      formatFlag: (name, value) => ({ name, value }),
    },
    RKE2ControlPlaneTemplate: {
      files: `${SPEC}/files`,
      flags: `${SPEC}/serverConfig/kubeAPIServer/extraArgs`,
      policyDir: '/etc/rancher/rke2/audit',
      selinuxLogDir: '/var/lib/rancher/rke2/server/logs',
      formatFlag: (name, value) => `${name}=${value}`,
    },
  }),
);

export function listLists({ files, flags, volumes }: Layout): string[] {
  return volumes === undefined ? [files, flags] : [files, flags, volumes];
}

/** Formats a field for a message, such as `kubeadmConfigSpec.files`. */
export function formatField(field: string): string {
  return field.slice(SPEC.length + 1).replaceAll('/', '.');
}
