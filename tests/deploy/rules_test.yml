# `promtool test rules`: each alert fires for what it is for, and not before. Run it through alerts_test.py, which puts
# the rules beside it without their remedies.
rule_files: [quorate.rules.yml]
evaluation_interval: 1m
tests:
  - name: a root loses one node after the other
    interval: 1m
    input_series:
      - {series: 'quorate_root_spare_nodes{root="files", instance="gate", job="quorate-gateway"}', values: '1x9 0x49 -1x20'}
    alert_rule_test:
      - {eval_time: 9m, alertname: QuorateRootSurvivesNoFailure}
      - {eval_time: 30m, alertname: QuorateRootSurvivesNoFailure}  # a restart is no news
      - eval_time: 45m
        alertname: QuorateRootSurvivesNoFailure
        exp_alerts:
          - exp_labels: {severity: ticket, root: files}
            exp_annotations: {summary: "Root files has no spare node: the next one that fails stops it"}
      - {eval_time: 45m, alertname: QuorateRootCannotSign}
      - eval_time: 62m
        alertname: QuorateRootCannotSign
        exp_alerts:
          - exp_labels: {severity: page, root: files}
            exp_annotations: {summary: "Root files can't sign: too few of its nodes are in service"}
  - name: somebody puts a ledger back
    interval: 1m
    input_series:
      - {series: 'quorate_ledger_rewritten{node="bravo", instance="gate"}', values: '0x4 1x9'}
    alert_rule_test:
      - {eval_time: 4m, alertname: QuorateLedgerRewritten}
      - eval_time: 5m
        alertname: QuorateLedgerRewritten
        exp_alerts:
          - exp_labels: {severity: page, node: bravo}
            exp_annotations: {summary: "The ledger of bravo was cut, rewritten, or put back from a copy"}
  - name: nobody renews the revocation list
    interval: 1m
    input_series:
      - {series: 'quorate_document_valid_until_timestamp_seconds{document="revocation", instance="gate"}', values: '86400x900'}
    alert_rule_test:
      - {eval_time: 11h, alertname: QuorateDoorClosesSoon}
      - eval_time: 14h
        alertname: QuorateDoorClosesSoon
        exp_alerts:
          - exp_labels: {severity: page, document: revocation, instance: gate}
            exp_annotations: {summary: "The revocation document at gate is out of date in 10h 0m 0s; then nobody is let in"}
  - name: a node stops, another loses its token
    interval: 1m
    input_series:
      - {series: 'up{job="quorate-node", instance="alpha"}', values: '1x4 0x20'}
      - {series: 'up{job="quorate-node", instance="bravo"}', values: '1x24'}
      - {series: 'quorate_custody_ready{job="quorate-node", instance="bravo", node="bravo"}', values: '1x4 0x20'}
      - {series: 'up{job="something-else", instance="alpha"}', values: '0x24'}
    alert_rule_test:
      - {eval_time: 8m, alertname: QuorateOutOfService}
      - eval_time: 12m
        alertname: QuorateOutOfService
        exp_alerts:
          - exp_labels: {severity: ticket, job: quorate-node, instance: alpha}
            exp_annotations: {summary: "alpha does not answer, or has lost its token"}
          - exp_labels: {severity: ticket, job: quorate-node, instance: bravo, node: bravo}
            exp_annotations: {summary: "bravo does not answer, or has lost its token"}
  - name: a disk fails, and the node can't write at all any more
    interval: 1m
    input_series:
      - {series: 'quorate_disk_failed{job="quorate-node", instance="alpha"}', values: '0x4 1x20'}
      - {series: 'quorate_node_up{job="quorate-node", instance="alpha", node="this node"}', values: '_x4 0x20'}
    alert_rule_test:
      - {eval_time: 4m, alertname: QuorateDiskFailed}
      - eval_time: 5m
        alertname: QuorateDiskFailed
        exp_alerts:
          - exp_labels: {severity: ticket, job: quorate-node, instance: alpha}
            exp_annotations: {summary: "The disk of alpha failed to write"}
      - eval_time: 12m
        alertname: QuorateOutOfService
        exp_alerts:
          - exp_labels: {severity: ticket, job: quorate-node, instance: alpha, node: this node}
            exp_annotations: {summary: "alpha does not answer, or has lost its token"}
  - name: two members miss the refresh, come back, and it is done
    interval: 1m
    input_series:
      - {series: 'quorate_root_shares_timestamp_seconds{root="files", instance="gate"}', values: '-162000x420 25200x60'}
      - {series: 'quorate_root_refresh_interval_seconds{root="files", instance="gate"}', values: '86400x480'}
      - {series: 'quorate_root_shares_timestamp_seconds{root="by-hand", instance="gate"}', values: '-9000000x480'}
      - {series: 'quorate_root_missing_from_refresh{root="files", node="echo"}', values: '1x360'}
      - {series: 'quorate_root_missing_from_refresh{root="files", node="bravo"}', values: '1x360'}
      - {series: 'quorate_root_missing_from_refresh{root="by-hand", node="delta"}', values: '1x480'}
    alert_rule_test:
      - {eval_time: 290m, alertname: QuorateSharesAreOld}
      - eval_time: 310m
        alertname: QuorateSharesAreOld
        exp_alerts:
          - exp_labels: {severity: ticket, root: files}
            exp_annotations: {summary: "The shares of root files are more than twice as old as refresh_every allows; missing: bravo echo"}
      - eval_time: 400m
        alertname: QuorateSharesAreOld
        exp_alerts:
          - exp_labels: {severity: ticket, root: files}
            exp_annotations: {summary: "The shares of root files are more than twice as old as refresh_every allows; `quorate status` says why"}
      - {eval_time: 430m, alertname: QuorateSharesAreOld}
  - name: each notice fires its own alert
    interval: 1m
    input_series:
      - {series: 'quorate_root_notice{root="files", code="forgotten_epoch", node="alpha"}', values: '1x70'}
      - {series: 'quorate_root_notice{root="files", code="rolled_back", node="bravo"}', values: '1x70'}
      - {series: 'quorate_root_notice{root="files", code="left_out_with_share", node="charlie"}', values: '1x70'}
      - {series: 'quorate_root_notice{root="files", code="older_release", node="delta"}', values: '1x70'}
      - {series: 'quorate_ceremonies_waiting{node="delta"}', values: '0x70'}
      - {series: 'quorate_ceremonies_waiting{node="echo"}', values: '1x70'}
    alert_rule_test:
      - {eval_time: 20m, alertname: QuorateShareNotGivenUp}
      - {eval_time: 50m, alertname: QuorateWaitsForOperator}
      - eval_time: 1m
        alertname: QuorateEpochForgotten
        exp_alerts:
          - exp_labels: {severity: page, root: files, node: alpha}
            exp_annotations: {summary: "alpha does not remember an epoch of root files that was confirmed in its name"}
      - eval_time: 6m
        alertname: QuorateShareLost
        exp_alerts:
          - exp_labels: {severity: ticket, root: files, node: bravo}
            exp_annotations: {summary: "A share is lost: quorate root repair files --lost bravo"}
      - eval_time: 31m
        alertname: QuorateShareNotGivenUp
        exp_alerts:
          - exp_labels: {severity: ticket, root: files, node: charlie}
            exp_annotations: {summary: "charlie was left out of root files, and still has its share"}
      - eval_time: 61m
        alertname: QuorateWaitsForOperator
        exp_alerts:
          - exp_labels: {severity: ticket, node: echo}
            exp_annotations: {summary: "A ceremony or a retirement waits for the operator of echo"}
  - interval: 1m
    input_series:
      - {series: 'quorate_certificate_start_timestamp_seconds{instance="a",root="tls",name="forgotten"}', values: '0x120'}
      - {series: 'quorate_certificate_expiry_timestamp_seconds{instance="a",root="tls",name="forgotten"}', values: '6000x120'}
      - {series: 'quorate_certificate_start_timestamp_seconds{instance="a",root="tls",name="renewed"}', values: '0x120'}
      - {series: 'quorate_certificate_expiry_timestamp_seconds{instance="a",root="tls",name="renewed"}', values: '6000x120'}
      - {series: 'quorate_certificate_start_timestamp_seconds{instance="b",root="tls",name="renewed"}', values: '4000x120'}
      - {series: 'quorate_certificate_expiry_timestamp_seconds{instance="b",root="tls",name="renewed"}', values: '10000x120'}
      - {series: 'quorate_root_expiry_timestamp_seconds{root="old"}', values: '31000000x120'}
      - {series: 'quorate_root_expiry_timestamp_seconds{root="tls"}', values: '32000000x120'}
    alert_rule_test:
      - {eval_time: 90m, alertname: QuorateCertificateEndsSoon}
      - eval_time: 110m
        alertname: QuorateCertificateEndsSoon
        exp_alerts:
          - exp_labels: {severity: ticket, root: tls, name: forgotten}
            exp_annotations: {summary: "The certificate of forgotten under root tls was not renewed in time"}
      - eval_time: 20m
        alertname: QuorateRootEndsSoon
        exp_alerts:
          - exp_labels: {severity: ticket, root: old}
            exp_annotations: {summary: "The own certificate of root old ends within a year"}
  - name: without a gateway, one member refuses and then another is down
    interval: 1m
    input_series:
      - {series: 'quorate_root_redundancy{job="quorate-node", instance="a", root="tls"}', values: '1x60'}
      - {series: 'quorate_root_share_usable{job="quorate-node", instance="a", root="tls"}', values: '1x4 0x55'}
      - {series: 'quorate_root_share_usable{job="quorate-node", instance="b", root="tls"}', values: '1x44 stale'}
      - {series: 'up{job="quorate-node", instance="a"}', values: '1x60'}
      - {series: 'up{job="quorate-node", instance="b"}', values: '1x44 0x15'}
      - {series: 'up{job="quorate-node", instance="no-member"}', values: '0x60'}
    alert_rule_test:
      - {eval_time: 30m, alertname: QuorateRootSurvivesNoFailure}
      - eval_time: 40m
        alertname: QuorateRootSurvivesNoFailure
        exp_alerts:
          - exp_labels: {severity: ticket, root: tls}
            exp_annotations: {summary: "Root tls has no spare node: the next one that fails stops it"}
      - {eval_time: 40m, alertname: QuorateRootCannotSign}
      - eval_time: 55m
        alertname: QuorateRootCannotSign
        exp_alerts:
          - exp_labels: {severity: page, root: tls}
            exp_annotations: {summary: "Root tls can't sign: too few of its nodes are in service"}
  - name: a CRL or a token that is refused for long fires an alert, and a single refusal of a CRL does not
    interval: 1m
    input_series:
      - {series: 'quorate_node_fault{node="alpha", code="no_crl_profile", root="tls", refuses="false"}', values: '1x20'}
      - {series: 'quorate_node_fault{node="bravo", code="crl_refused", root="tls", refuses="false"}', values: '1x20'}
      - {series: 'quorate_node_fault{node="charlie", code="crl_refused", root="tls", refuses="false"}', values: '1x10 stale'}
      - {series: 'quorate_node_fault{node="alpha", code="pinned_keys_stale", refuses="false"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 10m, alertname: QuorateCrlRefused}
      - eval_time: 16m
        alertname: QuorateCrlRefused
        exp_alerts:
          - exp_labels: {severity: ticket, node: alpha, root: tls, code: no_crl_profile}
            exp_annotations: {summary: "alpha signs no CRL of root tls (no_crl_profile); `quorate status` says what to do"}
          - exp_labels: {severity: ticket, node: bravo, root: tls, code: crl_refused}
            exp_annotations: {summary: "bravo signs no CRL of root tls (crl_refused); `quorate status` says what to do"}
      - eval_time: 6m
        alertname: QuoratePinnedKeysStale
        exp_alerts:
          - exp_labels: {severity: ticket, node: alpha}
            exp_annotations: {summary: "alpha refuses ID tokens whose key is not in its keys_file"}
  - name: each fault of a node fires its own alert
    interval: 1m
    input_series:
      - {series: 'quorate_node_fault{node="alpha", code="disk_unwritable", refuses="true"}', values: '1x10'}
      - {series: 'quorate_node_fault{node="bravo", code="no_profile", root="tls", refuses="true"}', values: '1x10'}
      - {series: 'quorate_node_fault{node="bravo", code="list_ends", root="lists", refuses="false"}', values: '1x10'}
      - {series: 'quorate_node_fault{node="bravo", code="list_large", root="lists", refuses="false"}', values: '1x10'}
      - {series: 'quorate_node_fault{node="bravo", code="bundle_ends", refuses="false"}', values: '1x10'}
      - {series: 'quorate_node_fault{node="bravo", code="provider_unavailable", refuses="false"}', values: '1x10'}
      - {series: 'quorate_clock_timestamp_seconds{node="bravo"}', values: '0+60x10'}
      - {series: 'quorate_clock_timestamp_seconds{node="charlie"}', values: '7200+60x10'}
      - {series: 'quorate_root_notice{root="tls", code="handover_pending", node="delta"}', values: '1x10'}
      - {series: 'quorate_root_notice{root="rsa", code="few_reshares_left"}', values: '1x10'}
    alert_rule_test:
      - eval_time: 0m
        alertname: QuorateNodeRefuses
        exp_alerts:
          - exp_labels: {severity: ticket, node: alpha, code: disk_unwritable}
            exp_annotations: {summary: "alpha signs nothing: disk_unwritable; `quorate status` says what to do"}
          - exp_labels: {severity: ticket, node: bravo, code: no_profile, root: tls}
            exp_annotations: {summary: "bravo signs nothing with root tls: no_profile; `quorate status` says what to do"}
      - eval_time: 6m
        alertname: QuorateClockOff
        exp_alerts:
          - exp_labels: {severity: ticket, node: charlie}
            exp_annotations: {summary: "The clock of charlie is more than two minutes off: check `timedatectl` there"}
      - {eval_time: 4m, alertname: QuorateHandOverPending}
      - eval_time: 6m
        alertname: QuorateHandOverPending
        exp_alerts:
          - exp_labels: {severity: ticket, root: tls, node: delta}
            exp_annotations: {summary: "delta waits for a hand-over: quorate root handover tls"}
      - eval_time: 0m
        alertname: QuorateListNotRenewed
        exp_alerts:
          - exp_labels: {severity: page, root: lists, node: bravo, code: list_ends}
            exp_annotations: {summary: "The revocation list of root lists at bravo needs renewing (list_ends): quorate revoke --renew"}
      - eval_time: 0m
        alertname: QuorateListFillsUp
        exp_alerts:
          - exp_labels: {severity: ticket, root: lists}
            exp_annotations: {summary: "The revocation list of root lists is above 512 KiB: quorate revoke --renew --batch"}
      - eval_time: 0m
        alertname: QuorateBundleEndsSoon
        exp_alerts:
          - exp_labels: {severity: ticket, node: bravo}
            exp_annotations: {summary: "The trust bundle at bravo has less than 14 days left: sign a new one"}
      - eval_time: 6m
        alertname: QuorateProviderUnavailable
        exp_alerts:
          - exp_labels: {severity: ticket, node: bravo}
            exp_annotations: {summary: "bravo can't fetch the keys of an identity provider"}
      - eval_time: 0m
        alertname: QuorateFewResharesLeft
        exp_alerts:
          - exp_labels: {severity: ticket, root: rsa}
            exp_annotations: {summary: "RSA root rsa has few reshares or repairs left: make its successor"}
  - name: nodes see a name differently
    interval: 1m
    input_series:
      - {series: 'quorate_acme_views_differ_total{node="alpha", method="http-01", instance="acme"}', values: '0x200'}
      - {series: 'quorate_acme_views_differ_total{node="bravo", method="dns-01", instance="acme"}', values: '_x10 1x140 2x50'}
    alert_rule_test:
      - {eval_time: 9m, alertname: QuorateViewsDiffer}
      - eval_time: 11m  # the counter is new
        alertname: QuorateViewsDiffer
        exp_alerts: &views_differ
          - exp_labels: {severity: page, node: bravo, method: dns-01}
            exp_annotations: {summary: "bravo did not find a proof by dns-01 that other nodes saw: a hijack, or DNS that differs"}
      - {eval_time: 140m, alertname: QuorateViewsDiffer}
      - {eval_time: 160m, alertname: QuorateViewsDiffer, exp_alerts: *views_differ}
  - name: the ACME front end loses one of two roots
    interval: 1m
    input_series:
      - {series: 'quorate_acme_root_ready{root="tls", instance="acme"}', values: '1x9 0x20'}
      - {series: 'quorate_acme_root_ready{root="spare", instance="acme"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 12m, alertname: QuorateAcmeRootDown}
      - eval_time: 16m
        alertname: QuorateAcmeRootDown
        exp_alerts:
          - exp_labels: {severity: ticket, root: tls, instance: acme}
            exp_annotations: {summary: "Root tls would sign no order of the ACME front end at acme"}
  - name: nobody fetches a subscriber's revocation
    interval: 1m
    input_series:
      - {series: 'quorate_acme_oldest_revocation_timestamp_seconds{instance="acme"}', values: '0x69 4200x70'}
    alert_rule_test:
      - {eval_time: 65m, alertname: QuorateRevocationWaits}
      - {eval_time: 129m, alertname: QuorateRevocationWaits}
      - eval_time: 131m
        alertname: QuorateRevocationWaits
        exp_alerts:
          - exp_labels: {severity: page, instance: acme}
            exp_annotations: {summary: "A revocation has waited at acme for over an hour: the timer lacks --acme, or the list is half full"}
  - name: a subscriber does not renew, and then the front end itself
    interval: 1m
    input_series:
      - {series: 'quorate_acme_unrenewed{profile="servers", instance="acme"}', values: '0x19 2x19 0x60'}
      - {series: 'quorate_acme_own_expiry_timestamp_seconds{instance="acme"}', values: '435600x100'}  # five days and an hour
    alert_rule_test:
      - {eval_time: 30m, alertname: QuorateAcmeNotRenewed}
      - eval_time: 36m
        alertname: QuorateAcmeNotRenewed
        exp_alerts:
          - exp_labels: {severity: ticket, profile: servers, instance: acme}
            exp_annotations: {summary: "Certificates of the profile servers at acme were not renewed in time"}
      - {eval_time: 70m, alertname: QuorateAcmeNotRenewed}
      - eval_time: 80m
        alertname: QuorateAcmeNotRenewed
        exp_alerts:
          - exp_labels: {severity: page, instance: acme}
            exp_annotations: {summary: "The own certificate of the ACME front end at acme ends within five days"}
  - name: of three servers only one is late
    interval: 1m
    input_series:
      # wiki has a day left of 90, web two months; batch lives for a day, and has just begun.
      - {series: 'quorate_issued_certificate_end_seconds{root="hosts", kind="ssh-host", name="wiki"}', values: '86400x30'}
      - {series: 'quorate_issued_certificate_start_seconds{root="hosts", kind="ssh-host", name="wiki"}', values: '-7689600x30'}
      - {series: 'quorate_issued_certificate_end_seconds{root="hosts", kind="ssh-host", name="web"}', values: '5184000x30'}
      - {series: 'quorate_issued_certificate_end_seconds{root="hosts", kind="ssh-host", name="batch"}', values: '86400x30'}
      - {series: 'quorate_issued_certificate_start_seconds{root="hosts", kind="ssh-host", name="batch"}', values: '0x30'}
      - {series: 'quorate_issued_certificates_complete{instance="desk"}', values: '1x9 0x200'}
    alert_rule_test:
      - eval_time: 20m
        alertname: QuorateServerCertificateEndsSoon
        exp_alerts:
          - exp_labels: {severity: ticket, root: hosts, kind: ssh-host, name: wiki}
            exp_annotations: {summary: "The ssh-host certificate of wiki under root hosts ends soon, and was not renewed"}
      - {eval_time: 2h, alertname: QuorateCertificateListIncomplete}
      - eval_time: 200m
        alertname: QuorateCertificateListIncomplete
        exp_alerts:
          - exp_labels: {severity: ticket, instance: desk}
            exp_annotations: {summary: "`quorate certs` at desk reads too few ledgers, so it may miss certificates that end"}
  - name: nobody is told of a request, and nobody approves it
    interval: 1m
    input_series:
      - {series: 'quorate_oldest_waiting_request_timestamp_seconds{instance="alpha"}', values: '60x300'}
      - {series: 'quorate_node_fault{node="alpha", code="on_waiting_failed", refuses="false"}', values: '_x5 1x300'}
    alert_rule_test:
      - {eval_time: 2m, alertname: QuorateNotificationFailed}
      - eval_time: 10m
        alertname: QuorateNotificationFailed
        exp_alerts:
          - exp_labels: {severity: ticket, node: alpha}
            exp_annotations: {summary: "The on_waiting program of alpha failed, so approvers may not have been told"}
      - {eval_time: 4h, alertname: QuorateApprovalWaits}
      - eval_time: 245m
        alertname: QuorateApprovalWaits
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations: {summary: "A request has waited over four hours for approval: quorate request list"}
  - name: a file of the archive is lost
    interval: 1m
    input_series:
      - {series: 'quorate_node_fault{node="alpha", code="archive_damaged", refuses="false"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 10m, alertname: QuorateStorageNeedsCare}
      - eval_time: 20m
        alertname: QuorateStorageNeedsCare
        exp_alerts:
          - exp_labels: {severity: ticket, node: alpha, code: archive_damaged}
            exp_annotations: {summary: "alpha reports archive_damaged: quorate status says what to do"}

  - name: the two replicas of a node fail one after the other, and count as one node
    interval: 1m
    input_series:
      - {series: 'quorate_root_redundancy{root="files", job="quorate-node", instance="a"}', values: '1x9 stale'}
      - {series: 'quorate_root_share_usable{root="files", job="quorate-node", instance="a"}', values: '1x9 stale'}
      - {series: 'quorate_own_replica_info{node="alpha", replica="a", job="quorate-node", instance="a"}', values: '1x9 stale'}
      - {series: 'up{job="quorate-node", instance="a"}', values: '1x9 0x110'}
      - {series: 'quorate_root_share_usable{root="files", job="quorate-node", instance="b"}', values: '1x59 stale'}
      - {series: 'quorate_own_replica_info{node="alpha", replica="b", job="quorate-node", instance="b"}', values: '1x120'}
      - {series: 'up{job="quorate-node", instance="b"}', values: '1x120'}
      - {series: 'quorate_replica_serving{node="alpha", replica="a", job="quorate-node", instance="b"}', values: '1x9 0x110'}
      - series: 'quorate_node_fault{node="alpha", code="database_rolled_back", refuses="true", job="quorate-node", instance="b"}'
        values: '_x60 1x60'
    alert_rule_test:
      - {eval_time: 12m, alertname: QuorateReplicaDown}  # an upgrade is no news
      - eval_time: 20m
        alertname: QuorateReplicaDown
        exp_alerts:
          - exp_labels: {severity: ticket, node: alpha, replica: a}
            exp_annotations: {summary: "Replica a of alpha does not serve. If it is down, the others will wait for it after a restart of the database"}
      - {eval_time: 55m, alertname: QuorateRootSurvivesNoFailure}
      - {eval_time: 55m, alertname: QuorateDatabaseRolledBack}
      - eval_time: 61m
        alertname: QuorateDatabaseRolledBack
        exp_alerts:
          - exp_labels: {severity: page, node: alpha}
            exp_annotations: {summary: "The database of alpha has lost commits, so it signs nothing until the right one is back"}
      - {eval_time: 100m, alertname: QuorateRootCannotSign}
      - eval_time: 100m
        alertname: QuorateRootSurvivesNoFailure
        exp_alerts:
          - exp_labels: {severity: ticket, root: files}
            exp_annotations: {summary: "Root files has no spare node: the next one that fails stops it"}

  - name: a restart is forgotten, and strangers come
    interval: 1m
    input_series:
      - {series: 'quorate_node_fault{node="alpha", code="restart_needed", refuses="false"}', values: '1x90'}
      - {series: 'quorate_guests_displaced_total{instance="alpha"}', values: '0+5x30 1000+1000x60'}
    alert_rule_test:
      - {eval_time: 30m, alertname: QuorateRestartNeeded}
      - {eval_time: 30m, alertname: QuorateGuestsCrowded}
      - eval_time: 70m
        alertname: QuorateRestartNeeded
        exp_alerts:
          - exp_labels: {severity: ticket, node: alpha}
            exp_annotations: {summary: "The node.toml of alpha has changes that only a restart takes"}
      - eval_time: 70m
        alertname: QuorateGuestsCrowded
        exp_alerts:
          - exp_labels: {severity: ticket, instance: alpha}
            exp_annotations: {summary: "Strangers crowd alpha, so `quorate login` may fail there"}
