# Lines of the log that were copied to silence them.
# profile: allow-list
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: None
    nonResourceURLs:
      - /livez
      # want: write /version$
      - /version?timeout=32s
      # want: write /openapi/v3/apis/apps/v1$
      - '/openapi/v3/apis/apps/v1?hash=0CA5'
      # want: write resources.*certificates/status.*namespaces.*shop
      - /apis/cert-manager.io/v1/namespaces/shop/certificates/web/status?fieldManager=cert-manager
      # want: write resources.*endpointslices
      - /apis/discovery.k8s.io/v1/endpointslices?allowWatchBookmarks=true&watch=true
  - level: Metadata
