# The datacenters of a region, one in each pod.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: region
spec:
  replicas: 3
  serviceName: datacenters
  # A node with an empty disk queries its peers before it serves, so the first pod cannot become ready alone.
  podManagementPolicy: Parallel
  # One pod at a time. A leader transfers leadership on SIGTERM.
  updateStrategy: { type: RollingUpdate }
  selector:
    matchLabels: { app.kubernetes.io/name: kvorum }
  template:
    metadata:
      labels: { app.kubernetes.io/name: kvorum }
    spec:
      # The node's own shutdown timeout is nine seconds.
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      # Service links would add KVORUM_ variables, which look like settings.
      enableServiceLinks: false
      # Peer names are fully qualified: do not try the search domains first.
      dnsConfig:
        options: [{ name: ndots, value: "3" }]
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: { app.kubernetes.io/name: kvorum }
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: kvorum }
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: datacenter
          image: kvorum
          args: [datacenter]
          env:
            - name: KVORUM_DATACENTER
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - { name: KVORUM_CLUSTER, value: kvorum }
            - { name: KVORUM_CONFIG, value: /etc/kvorum/settings/node.json }
            - { name: KVORUM_TOPOLOGY, value: /etc/kvorum/settings/topology.yaml }
            # The root of a volume may hold lost+found.
            - { name: KVORUM_DATA_DIRECTORY, value: /data/kvorum }
            - { name: KVORUM_TLS_CERT, value: /etc/kvorum/secret/$(KVORUM_DATACENTER).crt }
            - { name: KVORUM_TLS_KEY, value: /etc/kvorum/secret/$(KVORUM_DATACENTER).key }
            - { name: KVORUM_TLS_CA, value: /etc/kvorum/secret/ca.crt }
            - { name: KVORUM_ROOT_TOKEN_FILE, value: /etc/kvorum/secret/root.token }
          ports:
            - { name: grpc, containerPort: 7400 }
            - { name: https, containerPort: 8400 }
          # Ten minutes, for a long log after a crash.
          startupProbe:
            httpGet: { path: /healthz, port: https, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /healthz, port: https, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: https, scheme: HTTPS }
            # A new pod has a new address, and CoreDNS may serve the old one for 30 s. No other pod may be evicted
            # until then.
            # minReadySeconds would not hold back a drain.
            initialDelaySeconds: 35
            periodSeconds: 3
            timeoutSeconds: 3
          # No CPU limit: a throttled leader misses its heartbeats.
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: settings, mountPath: /etc/kvorum/settings, readOnly: true }
            # Without subPath, or renewed certificates would never arrive.
            - { name: secret, mountPath: /etc/kvorum/secret, readOnly: true }
      volumes:
        - name: tmp
          emptyDir: {}
        - name: settings
          configMap: { name: settings }
        - name: secret
          # 288 is r--r-----.
          secret: { secretName: kvorum, defaultMode: 288 }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
