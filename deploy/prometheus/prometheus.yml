# What to add to prometheus.yml. Each target is a loopback address of the machine that Prometheus runs on,
# or one that [web] in node.toml made public to it.
rule_files: [quorate.rules.yml]
scrape_configs:
  - job_name: quorate-node
    static_configs: [{targets: ["127.0.0.1:9201"]}]
  - job_name: quorate-gateway
    static_configs: [{targets: ["127.0.0.1:9202"]}]
  # Leave this job out if you run no ACME front end.
  - job_name: quorate-acme
    static_configs: [{targets: ["127.0.0.1:9203"]}]
