# Consumer lag, and alerts for a cluster of Kafka. The names of the metrics are those of jmx-exporter.yml.
# Nodes belong to one cluster if they have the same labels cluster, namespace and job. Any of these may be missing.
groups:
  - name: kafka-lag
    rules:
      # Under the name and with the labels that dashboards for kafka_exporter use.
      - record: kafka_consumergroup_lag
        expr: |
          label_replace(
            clamp_min(
              max by (cluster, namespace, job, topic, partition) (kafka_log_log_logendoffset)
                - on (cluster, namespace, job, topic, partition) group_right ()
              max by (cluster, namespace, job, group, topic, partition) (kafka_coordinator_group_groupmetadatamanager_committedoffset),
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
        expr: max by (cluster, namespace, job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions have no leader: their records can be neither written nor read'
          description: All in-sync replicas of these partitions are down. Start their brokers again.

      - alert: KafkaNoActiveController
        expr: sum by (cluster, namespace, job) (kafka_controller_kafkacontroller_activecontrollercount) != 1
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
        expr: sum by (cluster, namespace, job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0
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

      - alert: KafkaNodeCannotRejoin
        expr: kafka_server_nodesecurity_loginproblems > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} could not rejoin the cluster after a restart: run millrace doctor'

      - alert: KafkaCertificateExpiring
        expr: kafka_server_nodesecurity_certificateexpiring == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The certificate of listener {{ $labels.listener }} on {{ $labels.instance }} expires soon, or has expired: run millrace doctor'

      - alert: KafkaFencedBrokers
        expr: max by (cluster, namespace, job) (kafka_controller_kafkacontroller_fencedbrokercount) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} brokers are fenced: run millrace doctor'

      - alert: KafkaHangingTransactions
        expr: kafka_server_replicamanager_partitionswithlatetransactionscount > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions on {{ $labels.instance }} have a transaction that does not end: run millrace doctor'

      - alert: KafkaNoCoordinator
        expr: rate(kafka_network_requestmetrics_errors_total{request="FindCoordinator",error="COORDINATOR_NOT_AVAILABLE"}[2m]) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Clients of {{ $labels.instance }} find no coordinator for their groups or transactions: run millrace doctor'

      - alert: KafkaReassignmentStalls
        expr: kafka_server_replicamanager_reassigningpartitions > 0
        for: 12h
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has been reassigning partitions for 12 hours: run millrace doctor'

      # A single node is left out, because nobody expects it to survive its own failure.
      - alert: KafkaNoSpareReplica
        expr: |
          kafka_server_replicamanager_atminisrpartitioncount > 0
            and on (cluster, namespace, job)
          count by (cluster, namespace, job) (kafka_server_raft_metrics_current_epoch) > 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} partitions that {{ $labels.instance }} leads cannot lose a broker: run millrace doctor'

      - alert: KafkaNoSpareController
        expr: |
          max by (cluster, namespace, job) (kafka_server_raft_metrics_number_of_voters) < 3
            and on (cluster, namespace, job)
          count by (cluster, namespace, job) (kafka_server_raft_metrics_current_epoch) > 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'The quorum has {{ $value }} voters, and cannot lose one: run millrace doctor'

      - alert: KafkaConsumerLagGrows
        expr: |
          sum by (cluster, namespace, job, consumergroup, topic) (kafka_consumergroup_lag) > 1000
            and
          sum by (cluster, namespace, job, consumergroup, topic) (deriv(kafka_consumergroup_lag[15m])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.consumergroup }} falls behind in {{ $labels.topic }} by {{ $value }} records'

      # The group of a scheduler has the name of its topic. Before the first scheduler it has no offset, and so no lag.
      - alert: KafkaScheduleNotRead
        expr: |
          max by (cluster, namespace, job, topic) (kafka_log_log_logendoffset{topic=~".+-millrace-schedule",partition="0"} offset 10m) > 0
            unless
          max by (cluster, namespace, job, topic) (kafka_log_log_logendoffset{partition="0"} offset 10m)
            <= max by (cluster, namespace, job, topic) (kafka_coordinator_group_groupmetadatamanager_committedoffset{partition="0"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'No scheduler has read the requests in {{ $labels.topic }}: run millrace doctor'

      # The first count comes from the brokers, and the second from applications with the metrics agent.
      - alert: KafkaDeadLetters
        expr: |
          sum by (cluster, namespace, job, instance) (increase(kafka_server_sharegroupmetrics_deadletters_total[15m])) > 0
            or
          sum by (cluster, namespace, job, client_id) (increase(kafka_consumer_dead_letters_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }}{{ $labels.client_id }} has written dead letters: run millrace dead-letters list'

      - alert: KafkaDeadLettersHeld
        expr: sum by (cluster, namespace, job, group) (kafka_server_sharepartitionmetrics_helddeadlettercount) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'The dead letters of {{ $labels.group }} cannot be written, which will stop its jobs. The log of the broker has the remedy'

      - alert: KafkaNodeBusy
        expr: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent < 0.2
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} waits for work in only {{ $value | humanizePercentage }} of its time'

      # The lowest value is the heap after a garbage collection.
      - alert: KafkaHeapAlmostFull
        expr: min_over_time(kafka_server_heap_usedbytes[5m]) / kafka_server_heap_limitbytes > 0.75
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its heap, and crashes at the limit'
          description: Delete unused groups and topics, add memory, or raise NODE_OPTIONS=--max-old-space-size to at most half of the memory.

      - alert: KafkaTooManyProducers
        expr: kafka_server_replicamanager_produceridcount / kafka_server_replicamanager_produceridlimit > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory for producers, and forgets idle ones at the limit'
          description: Reuse producers instead of creating one for each request, or raise millrace.producer.state.max.bytes.

  - name: kafka-connect
    rules:
      - alert: KafkaConnectMissingData
        expr: max by (cluster, namespace, job, connector) (kafka_connect_note_count) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.connector }} has {{ $value }} notes about missing or stale data: see GET /connectors/{{ $labels.connector }}/notes'

      # A task reports each retry, so a short outage must not fire this.
      - alert: KafkaConnectNotDelivered
        expr: sum by (cluster, namespace, job, connector) (kafka_connect_undelivered_count) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.connector }} is running, but does not deliver {{ $value }} tables or topics: see GET /connectors/{{ $labels.connector }}/status'
