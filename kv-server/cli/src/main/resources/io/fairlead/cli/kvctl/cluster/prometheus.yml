# Use this file as it is, or merge it into yours. Prometheus looks for the folder fairlead next to the file.
rule_files:
  - fairlead/alerts.yml
scrape_configs:
  - job_name: fairlead
    scrape_interval: 15s
    scheme: https
    tls_config:
      ca_file: fairlead/ca.crt
    file_sd_configs:
      - files: ['fairlead/targets/*.yml']
