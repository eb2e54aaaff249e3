# Prometheus for a cluster of Kafka, with the nodes' metrics on port 9404: see docs/monitoring.md
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - rules.yml

scrape_configs:
  # The nodes: metrics.port, or the port in KAFKA_OPTS.
  - job_name: kafka
    static_configs:
      - targets: ['localhost:9404']
        # Give each cluster its own entry and name. The rules and dashboards keep them apart by it.
        labels: { cluster: main }

  # Applications that were started with `node --import @millrace/metrics/agent`.
  - job_name: kafka-clients
    static_configs:
      - targets: ['localhost:9405']
