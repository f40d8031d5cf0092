# Runs simulator seeds across many pods. It needs no running kvorum cluster.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kvorum-simulation
resources:
  - namespace.yaml
  - job.yaml
components:
  - ../image
