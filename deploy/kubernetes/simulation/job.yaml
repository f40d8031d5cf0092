# 100,000 seeds in 200 shards. A pod's log holds its result, for `kvorum sim --merge`.
apiVersion: batch/v1
kind: Job
metadata:
  name: simulation
spec:
  completionMode: Indexed
  # The count of --shard below.
  completions: 200
  parallelism: 50
  # Per index, so that a shard that fails does not end the others.
  backoffLimitPerIndex: 2
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget, status: "True" }]
      # Invalid arguments would fail every shard.
      - action: FailJob
        onExitCodes: { operator: In, values: [2] }
      # A seed that failed would fail again.
      - action: FailIndex
        onExitCodes: { operator: In, values: [127, 128, 129] }
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      # An interrupted shard has no state to save.
      terminationGracePeriodSeconds: 1
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: shard
          image: kvorum
          args: [sim, --seeds=1..100000, --shard=$(JOB_COMPLETION_INDEX)/200, --jobs=1, --json]
          resources:
            requests: { cpu: "1", memory: 1Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
