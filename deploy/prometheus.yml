# Scrapes the seed node of compose.yaml: prometheus --config.file=deploy/prometheus.yml
# Prometheus authenticates with an operator's kit (see docs/reference/deployment.md). Paths are relative to this file.
# The kit keeps its access to /metrics for as long as the authority renews it (see docs/reference/monitoring.md).
global:
  scrape_interval: 5s

rule_files: ["*.rules.yml"]

scrape_configs:
  - job_name: fedactors
    scheme: https
    tls_config:
      ca_file: kits/olga/ca.pem
      cert_file: kits/olga/site.pem
      key_file: kits/olga/site.key
    static_configs:
      - targets: ["localhost:7443"]
