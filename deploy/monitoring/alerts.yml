# For `rule_files` of Prometheus, where the scrape job is called starling.
groups:
  - name: starling
    rules:
      - alert: StarlingDown
        expr: up{job="starling"} == 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "It does not answer; a run that has ended looks the same."}
      - alert: StarlingRoundsStalled
        expr: increase(starling_rounds_total[10m]) == 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: No round has closed for a quarter of an hour.}
      - alert: StarlingGuaranteeLost
        expr: starling_guarantee_lost == 1
        labels: {severity: critical}
        annotations: {summary: More members lie than the rule withstands.}
      - alert: StarlingMemberKeptOut
        expr: max_over_time(starling_counted_ratio[5m]) < 0.33
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The updates of node {{ $labels.node }} hardly count."}
      - alert: StarlingPeerUnreachable
        expr: starling_peer_connected == 0 unless starling_peer_banned == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "There is no connection to {{ $labels.host }}."}
      - alert: StarlingCheckpointOld
        expr: starling_checkpoint_age_seconds > 3600
        labels: {severity: warning}
        annotations: {summary: A crash would lose more than an hour.}
      - alert: StarlingJobsWithoutWorkers
        expr: starling_shards_open > 0 and starling_workers == 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: Jobs wait and no worker is there.}
      - alert: StarlingTokenGuessed
        expr: increase(starling_api_refused_total{reason="no_token"}[5m]) > 100
        labels: {severity: warning}
        annotations: {summary: Many requests come without the token.}
