# Three nodes of the example exchange and an archiver on one host, with TLS and the small profile.
# See engine/docs/operations/containers.md.
#
#   sudo install -d -o 10001 -m 700 secrets archive
#   docker compose run --rm init                   # once
#   docker compose up -d
#   docker compose run --rm operator bootstrap     # once
name: synod

x-container: &container
  image: ${IMAGE:-synod:0.2.0}
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Native libraries are unpacked to /tmp, and Docker mounts a tmpfs with noexec by default.
  tmpfs: ["/tmp:exec,size=16m,mode=1777"]

x-node: &node
  <<: *container
  command: [node, /etc/synod/node.properties, --supervised, --stay-if-removed]
  environment:
    # Delete this, and --example below, if your image has its own state machine.
    SYNOD_CLASS_PATH: /opt/synod/examples/synod-examples.jar
  restart: unless-stopped
  shm_size: 64m
  mem_limit: 1g
  # On SIGTERM a leader transfers leadership. The JVM halts if the stop takes 30 seconds.
  stop_grace_period: 40s

services:
  node1:
    <<: *node
    ports: ["127.0.0.1:9000-9001:9000-9001"]
    volumes: ["node1:/var/lib/synod", "./secrets/cluster/node-1:/etc/synod:ro"]
  node2:
    <<: *node
    ports: ["127.0.0.1:9100-9101:9000-9001"]
    volumes: ["node2:/var/lib/synod", "./secrets/cluster/node-2:/etc/synod:ro"]
  node3:
    <<: *node
    ports: ["127.0.0.1:9200-9201:9000-9001"]
    volumes: ["node3:/var/lib/synod", "./secrets/cluster/node-3:/etc/synod:ro"]
  archiver:
    <<: *container
    command: [archive, run, --to, /archive/current, --work-dir, /var/lib/synod]
    environment:
      SYNOD_IDENTITY: /etc/synod
      SYNOD_TOOL_OPTS: -Xmx256m
    # AWS_ACCESS_KEY_ID and the like, for an archive in S3.
    env_file: [{path: archiver.env, required: false}]
    restart: unless-stopped
    mem_limit: 512m
    stop_grace_period: 40s
    # The archive is not a volume, so that it survives "docker compose down -v".
    volumes: ["./archive:/archive", "./secrets/cluster/archiver:/etc/synod:ro", "archiver:/var/lib/synod"]

  # The profile keeps "docker compose up" from running the last two services.
  init:
    <<: *container
    profiles: [tools]
    command: [init, /secrets/cluster, "--hosts=node1,node2,node3", --example,
              --set=profile=small, --set=bind.address=0.0.0.0]
    volumes: ["./secrets:/secrets"]
  operator:
    <<: *container
    profiles: [tools]
    command: [status]
    working_dir: /secrets/cluster
    environment:
      SYNOD_IDENTITY: /secrets/cluster/operator
      SYNOD_TOOL_OPTS: -Djava.io.tmpdir=/var/lib/synod
    # The last volume lasts for one command. It has room for the snapshot of a backup.
    volumes: ["./secrets:/secrets", "./archive:/archive", /var/lib/synod]

volumes:
  archiver:
  node1:
  node2:
  node3:
