# The StatefulSet has the name of the region, and as many pods as settings/topology.yaml has datacenters there.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kvorum-us-east4
resources:
  - ../../base
patches:
  - target: { kind: StatefulSet }
    patch: |
      - { op: replace, path: /metadata/name, value: us-east4 }
      - { op: replace, path: /spec/replicas, value: 3 }
