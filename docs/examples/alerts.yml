# Alerts of Prometheus for the servers of a cluster. Copy the file, and name it under rule_files.
groups:
  - name: lockstep
    rules:
      - alert: LockstepServerDown
        expr: up{job="lockstep"} == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} does not answer. Two down of three stop the cluster."
      - alert: LockstepNoLeader
        expr: lockstep_leader_known == 0 or lockstep_majority_heard == 0
        for: 10s
        annotations:
          summary: "{{ $labels.instance }} knows no leader that has a majority: writes wait."
      - alert: LockstepHearsNoLeader
        expr: increase(lockstep_pre_votes_total[5m]) > 20
        annotations:
          summary: "{{ $labels.instance }} hears no leader. If others do, they do not reach it: look at the network."
      - alert: LockstepElections
        expr: sum(increase(lockstep_elections_total[10m])) > 5
        annotations:
          summary: "Leaders change often. Look at lockstep_persist_seconds and at the network."
      - alert: LockstepFollowerLags
        expr: lockstep_follower_lag > 100000
        for: 5m
        annotations:
          summary: "{{ $labels.peer }} lags behind {{ $labels.instance }}."
      - alert: LockstepStateMachineLags
        expr: lockstep_backlog_seconds > 5
        for: 1m
        annotations:
          summary: "The state machine of {{ $labels.instance }} is slow or hangs: it is {{ $value }} s behind."
      - alert: LockstepNotReady
        expr: lockstep_not_ready == 1
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} cannot serve. The body of /ready says why."
      - alert: LockstepMemberLostData
        expr: lockstep_members_without_data > 0
        annotations:
          summary: "A member has lost acknowledged entries: see the log of {{ $labels.instance }}, and replace it."
      - alert: LockstepOtherHistory
        expr: lockstep_other_history_servers > 0
        for: 10s
        annotations:
          summary: "{{ $labels.instance }} rejects a server with other data: see its log."
      - alert: LockstepSlowDisk
        expr: histogram_quantile(0.99, rate(lockstep_persist_seconds_bucket[5m])) > 0.025
        for: 5m
        annotations:
          summary: "A flush takes {{ $value }} s on {{ $labels.instance }}."
      - alert: LockstepSlowDiskHandover
        expr: increase(lockstep_slow_disk_handovers_total[1h]) > 0
        annotations:
          summary: "{{ $labels.instance }} has handed over, because its disk is slow: check it."
      - alert: LockstepDiskFull
        expr: lockstep_disk_free_bytes < 1e9
        annotations:
          summary: "{{ $labels.instance }} has less than 1 GB free."
      - alert: LockstepRefusesClients
        expr: increase(lockstep_clients_refused_total[5m]) > 0
        annotations:
          summary: "{{ $labels.instance }} has too many clients: see its log, and lockstep_descriptor_limit."
      - alert: LockstepCertificateExpires
        expr: lockstep_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within two weeks."
