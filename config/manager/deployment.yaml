apiVersion: apps/v1
kind: Deployment
metadata:
  name: audit-policy-operator
  labels:
    app.kubernetes.io/component: manager
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: audit-policy-operator
      app.kubernetes.io/instance: audit-policy-operator
      app.kubernetes.io/component: manager
  template:
    metadata:
      labels:
        app.kubernetes.io/name: audit-policy-operator
        app.kubernetes.io/instance: audit-policy-operator
        app.kubernetes.io/component: manager
      annotations:
        kubectl.kubernetes.io/default-container: manager
    spec:
      serviceAccountName: audit-policy-operator
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: manager
          image: audit-policy-operator
          imagePullPolicy: IfNotPresent
          args:
            - manager
            - --log-level=info
            - --dry-run=false
            - --workers=32
            - --max-in-flight=32
            - --roll-deadline=30m
            - --configmap-retention=1h
            - --revision-history-limit=10
            - --leader-elect=true
            - --leader-election-id=audit-policy-operator
            - --lease-duration=15s
            - --renew-deadline=10s
            - --retry-period=2s
            - --health-probe-bind-address=:8081
            - --metrics-bind-address=:8080
            - --webhook-bind-address=:9443
            - --webhook-secret=audit-policy-operator-webhook-tls
            - --webhook-service=audit-policy-operator-webhook
            - --webhook-configuration=audit-policy-operator
            - --webhook-lint=true
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # Newer options are variables: a pinned older image ignores an unknown variable, but exits on an unknown flag.
            - name: AUDIT_POLICY_SINGLE_CONTROL_PLANE
              value: consent
            - name: AUDIT_POLICY_WEBHOOK_MINIMUM_DIR
              value: /minimum
          ports:
            - name: health
              containerPort: 8081
            - name: metrics
              containerPort: 8080
            - name: webhook
              containerPort: 9443
          # The Pod serves until the Service sends it no more requests.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 20
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: minimum
              mountPath: /minimum
              readOnly: true
      volumes:
        - name: minimum
          configMap:
            name: audit-policy-minimum
            optional: true
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: manager
              app.kubernetes.io/instance: audit-policy-operator
              app.kubernetes.io/name: audit-policy-operator
          maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: manager
              app.kubernetes.io/instance: audit-policy-operator
              app.kubernetes.io/name: audit-policy-operator
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
