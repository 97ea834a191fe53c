services:
  log: {build: log, depends_on: {topics: {condition: service_completed_successfully}}}
  zookeeper: {image: confluentinc/cp-zookeeper}
  kafka:
    image: confluentinc/cp-kafka:7.6.0
    environment: {KAFKA_ADVERTISED_LISTENERS: "HOST://localhost:9092,PLAINTEXT://kafka:29092"}
  topics:
    image: confluentinc/cp-kafka:7.6.0
    entrypoint: [sh, -c, "sleep 5; kafka-topics --bootstrap-server kafka:29092 --create --topic numbers --partitions 1"]
