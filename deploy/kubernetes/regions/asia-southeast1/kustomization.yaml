# The StatefulSet has the name of the region, and as many pods as settings/topology.yaml has datacenters there.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kvorum-asia-southeast1
resources:
  - ../../base
patches:
  - target: { kind: StatefulSet }
    patch: |
      - { op: replace, path: /metadata/name, value: asia-southeast1 }
      - { op: replace, path: /spec/replicas, value: 2 }
