/** Recognizes the files of SOPS and Ansible Vault. SOPS encrypts values, even the kind, but leaves the keys readable. */

const ENCRYPTED_VALUE = /\bENC\[AES256_GCM,|\$ANSIBLE_VAULT;|!vault\b/;

export function hasEncryptedValue(text: string): boolean {
  return ENCRYPTED_VALUE.test(text);
}

/** Whether a file is encrypted as a whole, or has the keys of a policy with encrypted values. */
export function mayBeEncryptedPolicy(text: string): boolean {
  return (
    /^\s*\$ANSIBLE_VAULT;/.test(text) || (/\brules"?:/.test(text) && /\blevel"?: ?["']?ENC\[/.test(text))
  );
}
