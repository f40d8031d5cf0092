# Who is where, the same in all regions. The ConfigMap's name ends with a hash, so a change here is a rolling update.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
configMapGenerator:
  - name: settings
    files: [topology.yaml, node.json, cluster.json]
