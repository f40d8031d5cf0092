# The image that datacenters and simulations run. Name your registry here.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
images:
  - name: kvorum
    newName: localhost/kvorum
    newTag: dev
