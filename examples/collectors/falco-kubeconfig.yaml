# The API servers get this from the Secret that audit.webhook.secretName names. On a host, it is the file of
# --audit-webhook-config-file. Replace falco.example by an address that they reach: they seldom resolve names of Services.
apiVersion: v1
kind: Config
clusters:
  - name: falco
    cluster:
      server: https://falco.example:30007/k8s-audit
      certificate-authority-data: <base64 of falco.crt>
contexts:
  - name: falco
    context: { cluster: falco, user: '' }
current-context: falco
