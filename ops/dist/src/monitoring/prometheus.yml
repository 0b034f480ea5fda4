# A sample configuration for Prometheus. Replace the targets with the address of each node,
# including witnesses and observers, and run: prometheus --config.file=prometheus.yml
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: synod
    static_configs:
      - targets: ["10.0.0.1:9001", "10.0.0.2:9001", "10.0.0.3:9001"]
        labels:
          cluster: main

    # A cluster from synod init needs these options. Their files are in its directory operator.
    # scheme: https
    # tls_config:
    #   ca_file: /etc/prometheus/synod/ca.crt
    # authorization:
    #   credentials_file: /etc/prometheus/synod/read.token
