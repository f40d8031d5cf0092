# All regions in one Kubernetes cluster. With one cluster per region, apply each region's directory to its cluster.
# See docs/operations/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - regions/us-east4
  - regions/europe-west3
  - regions/asia-southeast1
