package compose

import (
	"cmp"
	"net"
	"regexp"
	"slices"
	"strings"
)

// This file recognizes the images of Kafka and S3, and their helpers: ZooKeeper, and tools that create topics or buckets.

func (s *Service) hasImage(names string) bool {
	return !s.Built && slices.Contains(strings.Fields(names), s.ImageName())
}

const kafkaImages = `apache/kafka apache/kafka-native bitnami/kafka bitnamilegacy/kafka confluentinc/cp-kafka confluentinc/cp-server
	confluentinc/confluent-local wurstmeister/kafka redpandadata/redpanda vectorized/redpanda`

// IsKafka reports whether the service is a broker of Kafka or Redpanda.
func (s *Service) IsKafka() bool { return s.hasImage(kafkaImages) && !s.CreatesTopics() }

// HasStandIn reports whether a stand-in replaces the service, or makes it needless.
func (s *Service) HasStandIn() bool {
	return s.IsKafka() || s.IsS3() || s.CreatesTopics() || s.CreatesBuckets() || s.IsZooKeeper()
}

// CreatesTopics reports whether the service only runs the tools of Kafka, to prepare a broker.
func (s *Service) CreatesTopics() bool {
	return s.hasImage(kafkaImages) && s.listeners() == "" && createTopic.MatchString(s.command)
}

// IsZooKeeper reports whether the service runs ZooKeeper.
func (s *Service) IsZooKeeper() bool {
	return !s.Built && strings.HasSuffix(s.ImageName(), "zookeeper")
}

// IsS3 reports whether the service is a server for the API of S3.
func (s *Service) IsS3() bool {
	return s.hasImage("minio/minio bitnami/minio bitnamilegacy/minio adobe/s3mock") && !s.CreatesBuckets() ||
		s.hasImage("localstack/localstack") && (s.Env["SERVICES"] == "s3" || strings.Contains(s.Image, ":s3-"))
}

// CreatesBuckets reports whether the service only runs the client of MinIO, to prepare a server.
func (s *Service) CreatesBuckets() bool {
	return s.hasImage("minio/mc minio/minio") && makeBucket.MatchString(s.command) && !strings.Contains(s.command, "server ")
}

var (
	createTopic = regexp.MustCompile(`kafka-topics[^;&\n]*--create[^;&\n]*|rpk [^;&\n]*?topic create[^;&\n]*`)
	makeBucket  = regexp.MustCompile(`\bmc mb\b`)
	advertised  = regexp.MustCompile(`--advertise-kafka-addr[ =]+(\S+)`)
	s3Address   = regexp.MustCompile(`--address[ =]+["']?[\w.]*:(\d+)`)
	topicName   = regexp.MustCompile(`^[\w.][\w.-]*$`)
)

// KafkaSetting returns a setting of a broker, such as NUM_PARTITIONS, or "".
func (s *Service) KafkaSetting(name string) string {
	return cmp.Or(s.Env["KAFKA_"+name], s.Env["KAFKA_CFG_"+name])
}

func (s *Service) listeners() string {
	if m := advertised.FindStringSubmatch(s.command); m != nil {
		return m[1]
	}
	return s.KafkaSetting("ADVERTISED_LISTENERS")
}

// ServerPort returns the port on which other services reach Kafka or S3, or "" if the file does not tell.
func (s *Service) ServerPort() string {
	for listener := range strings.SplitSeq(s.listeners(), ",") {
		address := listener[strings.LastIndex(listener, "/")+1:]
		host, port, err := net.SplitHostPort(strings.Trim(address, ` "'`))
		if err == nil && (host == "" || host == s.Name || slices.Contains(s.Hosts, host)) {
			return port
		}
	}
	if m := s3Address.FindStringSubmatch(s.command); m != nil {
		return m[1]
	}
	return cmp.Or(s.Env["MINIO_API_PORT_NUMBER"], map[string]string{"adobe/s3mock": "9090", "localstack/localstack": "4566"}[s.ImageName()])
}

// Topics returns the topics that the service creates, such as orders:3 with three partitions. It reports whether these are all.
func (s *Service) Topics() (topics []string, complete bool) {
	for topic := range strings.SplitSeq(s.KafkaSetting("CREATE_TOPICS"), ",") { // name:partitions:replicas
		if parts := strings.Split(strings.TrimSpace(topic), ":"); parts[0] != "" {
			topics = append(topics, strings.Join(parts[:min(len(parts), 2)], ":"))
		}
	}
	complete = true
	for _, command := range createTopic.FindAllString(strings.ReplaceAll(s.command, "\\\n", " "), -1) {
		names, partitions := topicsOf(command)
		complete = complete && len(names) > 0
		for _, name := range names {
			if complete = complete && topicName.MatchString(name); topicName.MatchString(name) {
				topics = append(topics, strings.TrimSuffix(name+":"+partitions, ":"))
			}
		}
	}
	return topics, complete
}

// topicsOf reads one call of kafka-topics or of rpk.
func topicsOf(command string) (names []string, partitions string) {
	_, positional, isRpk := strings.Cut(command, "topic create")
	if isRpk {
		command = positional
	}
	words := strings.Fields(strings.NewReplacer(`"`, "", "'", "", "--topic=", "--topic ", "--partitions=", "--partitions ").Replace(command))
	previous := ""
	for _, word := range words {
		isValue := strings.HasPrefix(previous, "-") && !strings.Contains(previous, "=") && previous != "--if-not-exists"
		switch {
		case word == "||" || word == "|" || strings.Contains(word, ">"):
			return names, partitions
		case previous == "--partitions" || previous == "-p":
			partitions = word
		case previous == "--topic", isRpk && !isValue && !strings.HasPrefix(word, "-"):
			names = append(names, word)
		}
		previous = word
	}
	return names, partitions
}
