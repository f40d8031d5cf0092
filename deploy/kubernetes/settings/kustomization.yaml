# Topology and addresses, shared by all regions. The ConfigMap's name has a hash, so a change triggers a rolling
# update.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
configMapGenerator:
  - name: settings
    files: [topology.yaml, node.json, cluster.json]
