# The alerts that matter: docs/run/routine.md says what to do about each. They expect the scrape jobs
# `quorate-node`, `quorate-gateway` and `quorate-acme` of prometheus.yml beside this file.
groups:
  - name: quorate
    rules:
      # The targets that are replicas, each with the name of its node.
      - record: quorate:replica_of
        expr: topk by (job, instance) (1, max by (job, instance, node) (last_over_time(quorate_own_replica_info[7d])))
      # The targets that can't sign with a root. A replica without its database may name no roots at all.
      - record: quorate:unusable_shares
        expr: >-
          quorate_root_share_usable == 0
          or (last_over_time(quorate_root_share_usable[7d]) and on (job, instance) (
            up == 0 or quorate_node_up == 0
            or quorate_node_fault{code=~"database_unavailable|database_rolled_back|proofs_missing|settings_differ"}))
      # What a gateway's quorate_root_spare_nodes says, from the nodes alone. Only members that are seen to
      # fail count, so a Prometheus that scrapes some of them raises no false alarm. A node's replicas count
      # once, and only if none of them can sign.
      - record: quorate:spare_nodes
        expr: >-
          max by (root) (last_over_time(quorate_root_redundancy[7d]))
          - count by (root) (
            (quorate:unusable_shares unless on (job, instance) quorate:replica_of)
            or (max by (root, node) (quorate:unusable_shares * on (job, instance) group_left (node) quorate:replica_of)
              unless max by (root, node) (quorate_root_share_usable * on (job, instance) group_left (node) quorate:replica_of) == 1))
      - alert: QuorateRootCannotSign
        expr: min by (root) (quorate_root_spare_nodes or quorate:spare_nodes) < 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "Root {{ $labels.root }} can't sign: too few of its nodes are in service"
      - alert: QuorateRootSurvivesNoFailure
        expr: min by (root) (quorate_root_spare_nodes or quorate:spare_nodes) == 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "Root {{ $labels.root }} has no spare node: the next one that fails stops it"
      - alert: QuorateNodeRefuses
        expr: max by (node, code, root) (quorate_node_fault{refuses="true", code!~"clock_off|database_rolled_back"}) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} signs nothing{{ with $labels.root }} with root {{ . }}{{ end }}: {{ $labels.code }}; `quorate status` says what to do"
      - alert: QuorateDatabaseRolledBack
        expr: max by (node) (quorate_node_fault{code="database_rolled_back"}) > 0
        labels: {severity: page}
        annotations:
          summary: "The database of {{ $labels.node }} has lost commits, so it signs nothing until the right one is back"
      - alert: QuorateReplicaDown
        expr: max by (node, replica) (quorate_replica_serving) == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Replica {{ $labels.replica }} of {{ $labels.node }} does not serve. If it is down, the others will wait for it after a restart of the database"
      - alert: QuorateClockOff
        expr: >-
          max by (node) (abs(quorate_clock_timestamp_seconds - timestamp(quorate_clock_timestamp_seconds)) > 120
          or quorate_node_fault{refuses="true", code="clock_off"})
        labels: {severity: ticket}
        annotations:
          summary: "The clock of {{ $labels.node }} is more than two minutes off: check `timedatectl` there"
      - alert: QuorateHandOverPending
        expr: max by (root, node) (quorate_root_notice{code="handover_pending"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} waits for a hand-over: quorate root handover {{ $labels.root }}"
      - alert: QuorateListNotRenewed
        expr: max by (root, node, code) (quorate_node_fault{code=~"list_ends|list_overdue|list_ahead"}) > 0
        labels: {severity: page}
        annotations:
          summary: "The revocation list of root {{ $labels.root }} at {{ $labels.node }} needs renewing ({{ $labels.code }}): quorate revoke --renew"
      - alert: QuorateCrlRefused
        expr: max by (root, node, code) (quorate_node_fault{code=~"no_crl_profile|crl_refused"}) > 0
        for: 15m  # one refusal shows for ten minutes
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} signs no CRL of root {{ $labels.root }} ({{ $labels.code }}); `quorate status` says what to do"
      - alert: QuorateListFillsUp
        expr: max by (root) (quorate_node_fault{code="list_large"}) > 0
        labels: {severity: ticket}
        annotations:
          summary: "The revocation list of root {{ $labels.root }} is above 512 KiB: quorate revoke --renew --batch"
      - alert: QuorateBundleEndsSoon
        expr: max by (node) (quorate_node_fault{code=~"bundle_ends|bundle_expired"}) > 0
        labels: {severity: ticket}
        annotations:
          summary: "The trust bundle at {{ $labels.node }} has less than 14 days left: sign a new one"
      - alert: QuorateProviderUnavailable
        expr: max by (node) (quorate_node_fault{code="provider_unavailable"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} can't fetch the keys of an identity provider"
      - alert: QuoratePinnedKeysStale
        expr: max by (node) (quorate_node_fault{code="pinned_keys_stale"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} refuses ID tokens whose key is not in its keys_file"
      - alert: QuorateFewResharesLeft
        expr: max by (root) (quorate_root_notice{code="few_reshares_left"}) > 0
        labels: {severity: ticket}
        annotations:
          summary: "RSA root {{ $labels.root }} has few reshares or repairs left: make its successor"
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
      - alert: QuorateApprovalWaits
        expr: time() - min(quorate_oldest_waiting_request_timestamp_seconds) > 4 * 3600
        labels: {severity: ticket}
        annotations:
          summary: "A request has waited over four hours for approval: quorate request list"
      - alert: QuorateNotificationFailed
        expr: max by (node) (quorate_node_fault{code="on_waiting_failed"}) > 0
        labels: {severity: ticket}
        annotations:
          summary: "The on_waiting program of {{ $labels.node }} failed, so approvers may not have been told"
      - alert: QuorateRestartNeeded
        expr: max by (node) (quorate_node_fault{code="restart_needed"}) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "The node.toml of {{ $labels.node }} has changes that only a restart takes"
      - alert: QuorateStorageNeedsCare
        expr: max by (node, code) (quorate_node_fault{code=~"archive_damaged|upkeep_failed|database_large|horizon_behind"}) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} reports {{ $labels.code }}: quorate status says what to do"
      - alert: QuorateGuestsCrowded
        expr: max by (instance) (rate(quorate_guests_displaced_total[5m])) > 1
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Strangers crowd {{ $labels.instance }}, so `quorate login` may fail there"
      - alert: QuorateServerCertificateEndsSoon
        # From quorate-certs.timer. Not for what is short-lived and still young, or what the next alert watches.
        expr: >-
          max by (root, kind, name) (quorate_issued_certificate_end_seconds) - time() < 14 * 86400
          unless max by (root, kind, name) (5 * quorate_issued_certificate_end_seconds + quorate_issued_certificate_start_seconds) / 6 > time()
          unless on (root, name) quorate_certificate_expiry_timestamp_seconds
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The {{ $labels.kind }} certificate of {{ $labels.name }} under root {{ $labels.root }} ends soon, and was not renewed"
      - alert: QuorateCertificateListIncomplete
        expr: min by (instance) (quorate_issued_certificates_complete) == 0
        for: 3h  # the timer runs once an hour
        labels: {severity: ticket}
        annotations:
          summary: "`quorate certs` at {{ $labels.instance }} reads too few ledgers, so it may miss certificates that end"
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
  # docs/use/acme.md says what to do about these.
  - name: quorate-acme
    rules:
      - alert: QuorateViewsDiffer
        # One event counts. increase() misses it where the counter first appears with 1.
        expr: >-
          max by (node, method) (increase(quorate_acme_views_differ_total[1h]) > 0
          or (quorate_acme_views_differ_total > 0 unless last_over_time(quorate_acme_views_differ_total[1d] offset 1h)))
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.node }} did not find a proof by {{ $labels.method }} that other nodes saw: a hijack, or DNS that differs"
      - alert: QuorateAcmeRootDown
        expr: min by (instance, root) (quorate_acme_root_ready) == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Root {{ $labels.root }} would sign no order of the ACME front end at {{ $labels.instance }}"
      - alert: QuorateRevocationWaits
        expr: time() - min by (instance) (quorate_acme_oldest_revocation_timestamp_seconds > 0) > 3600
        labels: {severity: page}
        annotations:
          summary: "A revocation has waited at {{ $labels.instance }} for over an hour: the timer lacks --acme, or the list is half full"
      - alert: QuorateAcmeNotRenewed
        expr: max by (instance, profile) (quorate_acme_unrenewed) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Certificates of the profile {{ $labels.profile }} at {{ $labels.instance }} were not renewed in time"
      - alert: QuorateAcmeNotRenewed
        # It lasts 30 days, and is renewed when 10 are left.
        expr: min by (instance) (quorate_acme_own_expiry_timestamp_seconds > 0) - time() < 5 * 86400
        for: 15m
        labels: {severity: page}
        annotations:
          summary: "The own certificate of the ACME front end at {{ $labels.instance }} ends within five days"
