# The alerts that matter: docs/how-to/operations.md says what to do about each. They expect the scrape jobs
# `quorate-node` and `quorate-gateway` of prometheus.yml beside this file.
groups:
  - name: quorate
    rules:
      - alert: QuorateRootCannotSign
        expr: min by (root) (quorate_root_spare_nodes) < 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "Root {{ $labels.root }} can't sign: too few of its nodes are in service"
      - alert: QuorateRootSurvivesNoFailure
        expr: min by (root) (quorate_root_spare_nodes) == 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "Root {{ $labels.root }} signs, but the next node that fails stops it"
      - alert: QuorateLedgerRewritten
        expr: max by (node) (quorate_ledger_rewritten) > 0
        labels: {severity: page}
        annotations:
          summary: "The ledger of {{ $labels.node }} was cut, rewritten, or put back from a copy"
      - alert: QuorateDoorClosesSoon
        expr: min by (instance, document) (quorate_document_valid_until_timestamp_seconds) - time() < 12 * 3600
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The {{ $labels.document }} document at {{ $labels.instance }} is out of date in {{ $value | humanizeDuration }}; then nobody is let in"
      - alert: QuorateOutOfService
        expr: up{job=~"quorate-.*"} == 0 or quorate_custody_ready{job="quorate-node"} == 0 or quorate_node_up{job="quorate-node"} == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} does not answer, or has lost its token"
      - alert: QuorateDiskFailed
        expr: quorate_disk_failed{job=~"quorate-.*"} > 0
        labels: {severity: ticket}
        annotations:
          summary: "The disk of {{ $labels.instance }} failed to write"
      - alert: QuorateSharesAreOld
        expr: max by (root) ((time() - quorate_root_shares_timestamp_seconds) / quorate_root_refresh_interval_seconds) > 2
        for: 2h  # the timer stops waiting for old clients at this age, and runs once an hour
        labels: {severity: ticket}
        annotations:
          summary: >-
            The shares of root {{ $labels.root }} are more than twice as old as refresh_every allows;
            {{ with printf "max by (node) (quorate_root_missing_from_refresh{root='%s'})" $labels.root | query -}}
            missing:{{ range sortByLabel "node" . }} {{ .Labels.node }}{{ end }}
            {{- else }}`quorate status` says why{{ end }}
      - alert: QuorateEpochForgotten
        expr: max by (root, node) (quorate_root_notice{code="forgotten_epoch"}) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.node }} does not remember an epoch of root {{ $labels.root }} that was confirmed in its name"
      - alert: QuorateShareLost
        expr: max by (root, node) (quorate_root_notice{code=~"share_missing|rolled_back"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "A share is lost: quorate root repair {{ $labels.root }} --lost {{ $labels.node }}"
      - alert: QuorateShareNotGivenUp
        expr: max by (root, node) (quorate_root_notice{code="left_out_with_share"}) > 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} was left out of root {{ $labels.root }}, and still has its share"
      - alert: QuorateWaitsForOperator
        expr: max by (node) (quorate_ceremonies_waiting) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "A ceremony or a retirement waits for the operator of {{ $labels.node }}"
      - alert: QuorateCertificateEndsSoon
        # A sixth of its life is left. Each node knows only what it signed itself, so the latest counts.
        expr: max by (root, name) (5 * quorate_certificate_expiry_timestamp_seconds + quorate_certificate_start_timestamp_seconds) / 6 < time()
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The certificate of {{ $labels.name }} under root {{ $labels.root }} was not renewed in time"
      - alert: QuorateRootEndsSoon
        expr: max by (root) (quorate_root_expiry_timestamp_seconds) - time() < 365 * 86400
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The own certificate of root {{ $labels.root }} ends within a year"
