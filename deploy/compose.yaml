# Three nodes in containers: podman build --format docker -t millrace . && podman compose -f deploy/compose.yaml up
# Other containers connect to kafka-1:9092,kafka-2:9092,kafka-3:9092, programs on this machine to localhost:29092,localhost:29093,localhost:29094.
# Port 9092 is open on all addresses of a container, because the health check and `podman exec … millrace` connect to 127.0.0.1:9092.
x-settings: &settings # Any 22 characters that `millrace storage random-uuid` prints; the same for all nodes.
  CLUSTER_ID: 4L6g3nShT-eMCtK--X86sw
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
  KAFKA_LOG_DIRS: /var/lib/millrace/data

services:
  kafka-1:
    image: millrace
    stop_grace_period: 60s
    ports: ['127.0.0.1:29092:29092']
    volumes: ['data-1:/var/lib/millrace']
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_LISTENERS: PLAINTEXT://0.0.0.0:9092,HOST://0.0.0.0:29092,CONTROLLER://kafka-1:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-1:9092,HOST://localhost:29092
  kafka-2:
    image: millrace
    stop_grace_period: 60s
    ports: ['127.0.0.1:29093:29093']
    volumes: ['data-2:/var/lib/millrace']
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_LISTENERS: PLAINTEXT://0.0.0.0:9092,HOST://0.0.0.0:29093,CONTROLLER://kafka-2:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-2:9092,HOST://localhost:29093
  kafka-3:
    image: millrace
    stop_grace_period: 60s
    ports: ['127.0.0.1:29094:29094']
    volumes: ['data-3:/var/lib/millrace']
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_LISTENERS: PLAINTEXT://0.0.0.0:9092,HOST://0.0.0.0:29094,CONTROLLER://kafka-3:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-3:9092,HOST://localhost:29094

volumes:
  data-1:
  data-2:
  data-3:
