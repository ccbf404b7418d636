# Alerting rules for Prometheus. prometheus.yml loads them. Each expiry has the same notice as the seed node's own alarm.
groups:
  - name: fedactors
    rules:
      - alert: FedActorsSeedUnreachable
        expr: up{job="fedactors"} == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
          description: "Check the seed node. After a root rotation, run `fedactors status` once with Prometheus's kit."
      - alert: FedActorsAlarm
        expr: fedactors_alarms > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has an alarm."
          description: "`fedactors status` gives the cause and the fix."
      - alert: FedActorsRootExpiresSoon
        expr: fedactors_root_expiry_timestamp_seconds - time() < 90 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The root certificate expires within 90 days."
          description: "Run `fedactors provision rotate` and `fedactors provision publish`."
      - alert: FedActorsRenewalsEndSoon
        expr: fedactors_renewals_expiry_timestamp_seconds - time() < 30 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The signed renewals of {{ $labels.instance }} end within 30 days."
          description: "Run `fedactors provision publish`."
      - alert: FedActorsCertificateExpiresSoon
        expr: fedactors_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within 7 days and has not been renewed."
          description: "Run `fedactors provision publish`."
      - alert: FedActorsMemberCertificateExpiresSoon
        expr: fedactors_member_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A member's certificate expires within 7 days and has not been renewed."
          description: "`fedactors status` names the member. Run `fedactors provision publish`."
      - alert: FedActorsRevocationListsDiffer
        expr: max by (job) (fedactors_revocation_list) > min by (job) (fedactors_revocation_list)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "A seed node has an older revocation list than another."
          description: "Run `fedactors provision publish`."
