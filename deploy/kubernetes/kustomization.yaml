# All regions in one Kubernetes cluster. With a Kubernetes cluster per region, apply each region's folder to its own.
# docs/operations/kubernetes.md is the manual.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - regions/us-east4
  - regions/europe-west3
  - regions/asia-southeast1
