# Consumer lag, and alerts for a cluster of Kafka. The names of the metrics are those of jmx-exporter.yml.
groups:
  - name: kafka-lag
    rules:
      # Under the name and with the labels that dashboards for kafka_exporter use.
      - record: kafka_consumergroup_lag
        expr: |
          label_replace(
            clamp_min(
              max by (topic, partition) (kafka_log_log_logendoffset)
                - on (topic, partition) group_right ()
              max by (group, topic, partition) (kafka_coordinator_group_groupmetadatamanager_committedoffset),
              0
            ),
            "consumergroup", "$1", "group", "(.*)"
          )

  - name: kafka
    rules:
      - alert: KafkaNodeDown
        expr: up{job="kafka"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} does not serve its metrics'

      - alert: KafkaOfflinePartitions
        expr: max(kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions have no leader: their records can be neither written nor read'
          description: All in-sync replicas of these partitions are down. Start their brokers again.

      - alert: KafkaNoActiveController
        expr: sum(kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} nodes say that they are the active controller, expected 1'

      - alert: KafkaUnderMinIsrPartitions
        expr: kafka_server_replicamanager_underminisrpartitioncount > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions on {{ $labels.instance }} refuse records with acks=all, because too few replicas are in sync'

      - alert: KafkaOfflineLogDirectory
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} log directories of {{ $labels.instance }} have failed'

      - alert: KafkaDiskFull
        expr: kafka_server_replicamanager_unwritablereplicacount > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} replicas on {{ $labels.instance }} cannot append, because their disk is full: run millrace doctor'

      - alert: KafkaUnrepairableRecords
        expr: kafka_log_logrepair_unrepairablereplicacount > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} replicas on {{ $labels.instance }} have damage without an intact copy: run millrace log-damage'

      - alert: KafkaUnderReplicatedPartitions
        expr: kafka_server_replicamanager_underreplicatedpartitions > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} partitions that {{ $labels.instance }} leads have replicas that are not in sync'

      - alert: KafkaUncleanLeaderElection
        expr: sum(increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0
        labels: { severity: critical }
        annotations:
          summary: A replica that was not in sync became a leader, so committed records may be lost

      - alert: KafkaDiskFull
        expr: |
          kafka_log_logmanager_logdirectoryusablebytes / kafka_log_logmanager_logdirectorytotalbytes < 0.1
            or
          (
            kafka_log_logmanager_logdirectoryusablebytes / kafka_log_logmanager_logdirectorytotalbytes < 0.5
              and
            predict_linear(kafka_log_logmanager_logdirectoryusablebytes[6h], 24 * 3600) < 0
          )
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.logdirectory }} on {{ $labels.instance }} is full, or will be within a day'
          description: Lower retention.ms or retention.bytes of the largest topics, or move replicas to other brokers.

      - alert: KafkaConsumerLagGrows
        expr: |
          sum by (consumergroup, topic) (kafka_consumergroup_lag) > 1000
            and
          sum by (consumergroup, topic) (deriv(kafka_consumergroup_lag[15m])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.consumergroup }} falls behind in {{ $labels.topic }} by {{ $value }} records'

      - alert: KafkaNodeBusy
        expr: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent < 0.2
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} waits for work in only {{ $value | humanizePercentage }} of its time'
