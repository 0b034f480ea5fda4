# Three nodes of the example exchange on one host, with the small profile.
# See engine/doc/operations/containers.md, which also creates the files in ./secrets.
#
#   docker compose up -d
#   docker compose run --rm bootstrap     # once
name: synod

x-settings: &settings
  SYNOD_CLUSTER_ID: "1"
  SYNOD_MEMBERS: 1=node1:9000,2=node2:9000,3=node3:9000
  SYNOD_PROFILE: small
  SYNOD_BIND_ADDRESS: 0.0.0.0
  SYNOD_KEY_FILE: /run/secrets/keys
  SYNOD_ADMIN_TOKEN_FILE: /run/secrets/admin-token
  # Delete these two lines if your image has its own state machine.
  SYNOD_CLASS_PATH: /opt/synod/examples/synod-examples.jar
  SYNOD_APPLICATION_NAME: exchange

x-container: &container
  image: ${IMAGE:-synod:0.1.0-SNAPSHOT}
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Native libraries are unpacked to /tmp, and Docker mounts a tmpfs with noexec by default.
  tmpfs: ["/tmp:exec,size=16m,mode=1777"]
  secrets: [keys, admin-token]

x-node: &node
  <<: *container
  restart: unless-stopped
  shm_size: 64m
  mem_limit: 512m
  # On SIGTERM a leader transfers leadership. The JVM halts if the stop takes 30 seconds.
  stop_grace_period: 40s

services:
  node1:
    <<: *node
    environment:
      <<: *settings
      SYNOD_ADDRESS: node1:9000
    ports: ["127.0.0.1:9001:9000"]
    volumes: ["node1:/var/lib/synod"]
  node2:
    <<: *node
    environment:
      <<: *settings
      SYNOD_ADDRESS: node2:9000
    ports: ["127.0.0.1:9002:9000"]
    volumes: ["node2:/var/lib/synod"]
  node3:
    <<: *node
    environment:
      <<: *settings
      SYNOD_ADDRESS: node3:9000
    ports: ["127.0.0.1:9003:9000"]
    volumes: ["node3:/var/lib/synod"]
  bootstrap:
    <<: *container
    # The profile keeps "docker compose up" from running this service.
    profiles: [bootstrap]
    command: [bootstrap]
    environment: *settings

volumes:
  node1:
  node2:
  node3:

secrets:
  keys:
    file: secrets/keys
  admin-token:
    file: secrets/admin-token
