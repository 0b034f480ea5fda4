# The example exchange with the small profile, for a test cluster with a single host.
settings:
  profile: small
  application.name: exchange
env:
  - name: SYNOD_CLASS_PATH
    value: /opt/synod/examples/synod-examples.jar
javaOptions: ""
resources:
  requests:
    cpu: 100m
    memory: 512Mi
  limits:
    memory: 1Gi
sharedMemory: 64Mi
storage:
  size: 2Gi
antiAffinity: preferred
