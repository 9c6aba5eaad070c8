# Quorate's alerts. They expect the scrape jobs `quorate-node`, `quorate-gateway` and `quorate-acme` of prometheus.yml beside
# this file. The pages that remedies name are in /usr/share/doc/quorate. docs/reference/alerts.md is generated from this file.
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
          remedy: >-
            Run `quorate doctor`, and call the operators of the nodes that it names. Issued certificates stay valid. See
            docs/run/incidents.md.
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoraterootcannotsign
      - alert: QuorateRootSurvivesNoFailure
        expr: min by (root) (quorate_root_spare_nodes or quorate:spare_nodes) == 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "Root {{ $labels.root }} has no spare node: the next one that fails stops it"
          remedy: "Fix the node that `quorate status` names, before another fails."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoraterootsurvivesnofailure
      - alert: QuorateNodeRefuses
        expr: max by (node, code, root) (quorate_node_fault{refuses="true", code!~"clock_off|database_rolled_back"}) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} signs nothing{{ with $labels.root }} with root {{ . }}{{ end }}: {{ $labels.code }}; `quorate status` says what to do"
          remedy: "Look up the alert's code in docs/reference/codes.md."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratenoderefuses
      - alert: QuorateDatabaseRolledBack
        expr: max by (node) (quorate_node_fault{code="database_rolled_back"}) > 0
        labels: {severity: page}
        annotations:
          summary: "The database of {{ $labels.node }} has lost commits, so it signs nothing until the right one is back"
          remedy: >-
            Keep the former primary and its disk, and bring back the database that has all commits. Never delete a proof file. See
            docs/run/replicas.md.
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratedatabaserolledback
      - alert: QuorateReplicaDown
        expr: max by (node, replica) (quorate_replica_serving) == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Replica {{ $labels.replica }} of {{ $labels.node }} does not serve. If it is down, the others will wait for it after a restart of the database"
          remedy: "`quorate-node database status DIR` says why. Fix or remove the replica before the database server next restarts."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratereplicadown
      - alert: QuorateClockOff
        expr: >-
          max by (node) (abs(quorate_clock_timestamp_seconds - timestamp(quorate_clock_timestamp_seconds)) > 120
          or quorate_node_fault{refuses="true", code="clock_off"})
        labels: {severity: ticket}
        annotations:
          summary: "The clock of {{ $labels.node }} is more than two minutes off: check `timedatectl` there"
          remedy: "Correct the clock, and check that of Prometheus too. If the node's was ahead, see docs/run/incidents.md."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quorateclockoff
      - alert: QuorateHandOverPending
        expr: max by (root, node) (quorate_root_notice{code="handover_pending"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} waits for a hand-over: quorate root handover {{ $labels.root }}"
          remedy: "Run that command as a client with the role `operator`, while the former members are up."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratehandoverpending
      - alert: QuorateListNotRenewed
        expr: max by (root, node, code) (quorate_node_fault{code=~"list_ends|list_overdue|list_ahead"}) > 0
        labels: {severity: page}
        annotations:
          summary: "The revocation list of root {{ $labels.root }} at {{ $labels.node }} needs renewing ({{ $labels.code }}): quorate revoke --renew"
          remedy: >-
            Run `quorate revoke --renew` now, and check `quorate-renew.timer`. If the list is dated ahead, correct the clocks first. See
            docs/run/incidents.md.
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratelistnotrenewed
      - alert: QuorateCrlRefused
        expr: max by (root, node, code) (quorate_node_fault{code=~"no_crl_profile|crl_refused"}) > 0
        for: 15m  # one refusal shows for ten minutes
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} signs no CRL of root {{ $labels.root }} ({{ $labels.code }}); `quorate status` says what to do"
          remedy: "Read `journalctl -u quorate-renew`. Add or correct the node's `crl` profile before the CRL expires."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratecrlrefused
      - alert: QuorateListFillsUp
        expr: max by (root) (quorate_node_fault{code="list_large"}) > 0
        labels: {severity: ticket}
        annotations:
          summary: "The revocation list of root {{ $labels.root }} is above 512 KiB: quorate revoke --renew --batch"
          remedy: "Run that command to move X.509 certificates out of the list. Read docs/use/revoke.md first."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratelistfillsup
      - alert: QuorateBundleEndsSoon
        expr: max by (node) (quorate_node_fault{code=~"bundle_ends|bundle_expired"}) > 0
        labels: {severity: ticket}
        annotations:
          summary: "The trust bundle at {{ $labels.node }} has less than 14 days left: sign a new one"
          remedy: "Run `quorate trust renew`."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratebundleendssoon
      - alert: QuorateProviderUnavailable
        expr: max by (node) (quorate_node_fault{code="provider_unavailable"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} can't fetch the keys of an identity provider"
          remedy: "Read the node's log, and check that its machine reaches the provider."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quorateproviderunavailable
      - alert: QuoratePinnedKeysStale
        expr: max by (node) (quorate_node_fault{code="pinned_keys_stale"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} refuses ID tokens whose key is not in its keys_file"
          remedy: "Compare the file with the provider's keys, update it, and reload the node."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratepinnedkeysstale
      - alert: QuorateFewResharesLeft
        expr: max by (root) (quorate_root_notice{code="few_reshares_left"}) > 0
        labels: {severity: ticket}
        annotations:
          summary: "RSA root {{ $labels.root }} has few reshares or repairs left: make its successor"
          remedy: "`quorate root show` says how many. Follow docs/run/replace-a-root.md."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratefewresharesleft
      - alert: QuorateLedgerRewritten
        expr: max by (node) (quorate_ledger_rewritten) > 0
        labels: {severity: page}
        annotations:
          summary: "The ledger of {{ $labels.node }} was cut, rewritten, or put back from a copy"
          remedy: "Don't trust that node. Run `quorate audit pull` to keep the proof, and ask its operator. See docs/run/incidents.md."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quorateledgerrewritten
      - alert: QuorateDoorClosesSoon
        expr: min by (instance, document) (quorate_document_valid_until_timestamp_seconds) - time() < 12 * 3600
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The {{ $labels.document }} document at {{ $labels.instance }} is out of date in {{ $value | humanizeDuration }}; then nobody is let in"
          remedy: >-
            Run `quorate trust renew` for a bundle, or `quorate revoke --renew` for a list. Check that the result reaches the gateway's
            trust folder.
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratedoorclosessoon
      - alert: QuorateOutOfService
        expr: up{job=~"quorate-.*"} == 0 or quorate_custody_ready{job="quorate-node"} == 0 or quorate_node_up{job="quorate-node"} == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} does not answer, or has lost its token"
          remedy: "Check `systemctl status` and the service's log on that machine. A node recovers by itself when its HSM is back."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quorateoutofservice
      - alert: QuorateDiskFailed
        expr: quorate_disk_failed{job=~"quorate-.*"} > 0
        labels: {severity: ticket}
        annotations:
          summary: "The disk of {{ $labels.instance }} failed to write"
          remedy: >-
            Free some space, or check the disk. After a failed sync, the program copies its database to a new file and continues, and the
            alert lasts until a restart.
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratediskfailed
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
          remedy: "Bring back the members that `quorate status` names. If none is missing, check `quorate-refresh.timer`."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratesharesareold
      - alert: QuorateEpochForgotten
        expr: max by (root, node) (quorate_root_notice{code="forgotten_epoch"}) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.node }} does not remember an epoch of root {{ $labels.root }} that was confirmed in its name"
          remedy: >-
            If the node was restored from a backup, run `quorate root repair ROOT --lost NODE`. Otherwise its identity key was stolen; see
            docs/run/replace-a-node.md.
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quorateepochforgotten
      - alert: QuorateShareLost
        expr: max by (root, node) (quorate_root_notice{code=~"share_missing|rolled_back"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "A share is lost: quorate root repair {{ $labels.root }} --lost {{ $labels.node }}"
          remedy: "An administrator runs that command; see docs/run/roots.md."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratesharelost
      - alert: QuorateShareNotGivenUp
        expr: max by (root, node) (quorate_root_notice{code="left_out_with_share"}) > 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} was left out of root {{ $labels.root }}, and still has its share"
          remedy: "Upgrade the node, or check with `quorate-node people DIR` that it knows the administrators who signed the reshare."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratesharenotgivenup
      - alert: QuorateWaitsForOperator
        expr: max by (node) (quorate_ceremonies_waiting) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "A ceremony or a retirement waits for the operator of {{ $labels.node }}"
          remedy: "That operator runs `quorate-node accept DIR CEREMONY --key KEY`, which shows the details and asks for confirmation."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratewaitsforoperator
      - alert: QuorateApprovalWaits
        expr: time() - min(quorate_oldest_waiting_request_timestamp_seconds) > 4 * 3600
        labels: {severity: ticket}
        annotations:
          summary: "A request has waited over four hours for approval: quorate request list"
          remedy: "Remind the approvers that the list names."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quorateapprovalwaits
      - alert: QuorateNotificationFailed
        expr: max by (node) (quorate_node_fault{code="on_waiting_failed"}) > 0
        labels: {severity: ticket}
        annotations:
          summary: "The on_waiting program of {{ $labels.node }} failed, so approvers may not have been told"
          remedy: "Read the program's output in the node's log, and check `quorate request list`."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratenotificationfailed
      - alert: QuorateRestartNeeded
        expr: max by (node) (quorate_node_fault{code="restart_needed"}) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "The node.toml of {{ $labels.node }} has changes that only a restart takes"
          remedy: "Restart the node while the others are up."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoraterestartneeded
      - alert: QuorateStorageNeedsCare
        expr: max by (node, code) (quorate_node_fault{code=~"archive_damaged|upkeep_failed|database_large|horizon_behind"}) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.node }} reports {{ $labels.code }}: quorate status says what to do"
          remedy: "Look up the alert's code in docs/reference/codes.md."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratestorageneedscare
      - alert: QuorateGuestsCrowded
        expr: max by (instance) (rate(quorate_guests_displaced_total[5m])) > 1
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Strangers crowd {{ $labels.instance }}, so `quorate login` may fail there"
          remedy: "The node's log names some of their addresses. Block those in your firewall."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quorateguestscrowded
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
          remedy: >-
            `quorate certs --ending 14d` lists them. On the server, read `journalctl -u quorate-ssh-host -u 'quorate-tls@*'`. If the server
            is gone, revoke its certificate.
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quorateservercertificateendssoon
      - alert: QuorateCertificateListIncomplete
        expr: min by (instance) (quorate_issued_certificates_complete) == 0
        for: 3h  # the timer runs once an hour
        labels: {severity: ticket}
        annotations:
          summary: "`quorate certs` at {{ $labels.instance }} reads too few ledgers, so it may miss certificates that end"
          remedy: "`journalctl -u quorate-certs` names the nodes. Start them, or have them give this client the role `auditor`."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratecertificatelistincomplete
      - alert: QuorateCertificateEndsSoon
        # A sixth of its life is left. Each node knows only what it signed itself, so the latest counts.
        expr: max by (root, name) (5 * quorate_certificate_expiry_timestamp_seconds + quorate_certificate_start_timestamp_seconds) / 6 < time()
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The certificate of {{ $labels.name }} under root {{ $labels.root }} was not renewed in time"
          remedy: >-
            A sixth of its life is left. On the server, read `journalctl -u 'quorate-tls@*'`. If the server is gone, revoke its certificate.
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoratecertificateendssoon
      - alert: QuorateRootEndsSoon
        expr: max by (root) (quorate_root_expiry_timestamp_seconds) - time() < 365 * 86400
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The own certificate of root {{ $labels.root }} ends within a year"
          remedy: >-
            Run `quorate root certify ROOT -V +10y`; see docs/use/private-ca.md. For an intermediate, see docs/use/intermediate-ca.md.
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoraterootendssoon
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
          remedy: >-
            Find the name and account in `journalctl -u quorate-acme`. `quorate-acme check` shows which address each node reaches; the named
            node need not be at fault. If a certificate was issued, run `quorate audit trace` on it, and revoke it unless your own server
            was validated.
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quorateviewsdiffer
      - alert: QuorateAcmeRootDown
        expr: min by (instance, root) (quorate_acme_root_ready) == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Root {{ $labels.root }} would sign no order of the ACME front end at {{ $labels.instance }}"
          remedy: >-
            The front end's status page names the cause: nodes that are down or refuse, `leave_by` on a profile's last root, or a full
            `acme.db`. Also run `quorate-acme check`.
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quorateacmerootdown
      - alert: QuorateRevocationWaits
        expr: time() - min by (instance) (quorate_acme_oldest_revocation_timestamp_seconds > 0) > 3600
        labels: {severity: page}
        annotations:
          summary: "A revocation has waited at {{ $labels.instance }} for over an hour: the timer lacks --acme, or the list is half full"
          remedy: "Read `journalctl -u quorate-renew`. Add `--acme URL` to the timer, or make room with `quorate revoke --renew --batch`."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quoraterevocationwaits
      - alert: QuorateAcmeNotRenewed
        expr: max by (instance, profile) (quorate_acme_unrenewed) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Certificates of the profile {{ $labels.profile }} at {{ $labels.instance }} were not renewed in time"
          remedy: "Check the ACME clients of those servers. Revoke the certificates of servers that are gone."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quorateacmenotrenewed
      - alert: QuorateAcmeNotRenewed
        # It lasts 30 days, and is renewed when 10 are left.
        expr: min by (instance) (quorate_acme_own_expiry_timestamp_seconds > 0) - time() < 5 * 86400
        for: 15m
        labels: {severity: page}
        annotations:
          summary: "The own certificate of the ACME front end at {{ $labels.instance }} ends within five days"
          remedy: "Read in `journalctl -u quorate-acme` why the nodes refuse to renew it."
          runbook_url: file:///usr/share/doc/quorate/docs/reference/alerts.md#quorateacmenotrenewed
