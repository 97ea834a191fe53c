package deploy

import (
	"fmt"
	"strings"
	"testing"
)

func TestStandIns(t *testing.T) {
	const kafka = "queue: {image: apache/kafka}\n  "
	for _, c := range []struct{ services, fields, want, note string }{
		{kafka, "", "kfake PORT=9092 TOPICS= PARTITIONS=1 AUTO_CREATE=true", "queue is kfake v0."},
		{`queue:
    image: docker.io/bitnami/kafka:3.7
    hostname: broker
    environment:
      KAFKA_CFG_ADVERTISED_LISTENERS: OUT://localhost:9094,IN://broker:29092
      KAFKA_CFG_NUM_PARTITIONS: 4
      KAFKA_CFG_AUTO_CREATE_TOPICS_ENABLE: "False"
      KAFKA_CREATE_TOPICS: "a:2:1, b"
  zk: {image: bitnami/zookeeper}`, "", "kfake PORT=29092 TOPICS=a:2,b PARTITIONS=4 AUTO_CREATE=false", "zk does not run"},
		{`queue:
    image: docker.redpanda.com/redpandadata/redpanda:v24.1.1
    command: [redpanda, start, "--advertise-kafka-addr in://queue:9093,out://localhost:19092"]
  init: {image: redpandadata/redpanda, entrypoint: [sh, -c, "rpk topic create a b -p 3 --brokers queue:9093 || true"]}`,
			"", "kfake PORT=9093 TOPICS=a:3,b:3 PARTITIONS=1 AUTO_CREATE=true", "init does not run"},
		{kafka + `init:
    image: apache/kafka
    entrypoint: [sh, -c]
    command:
      - |
        kafka-topics.sh --create --if-not-exists \
          --topic=a --partitions 2
        for t in b c; do kafka-topics.sh --create --topic $$t; done`,
			"", "kfake PORT=9092 TOPICS=a:2 PARTITIONS=1 AUTO_CREATE=true", "a shell computes the names of topics in init"},
		{kafka, "programs: {queue: {env: {TOPICS: x}}}", "kfake PORT=9092 PARTITIONS=1 AUTO_CREATE=true TOPICS=x", ""},
		{"queue: {image: quay.io/minio/minio, command: 'server /data --console-address :9001 --address :9900'}", "", "gofakes3 PORT=9900", ""},
		{"queue: {image: localstack/localstack, environment: {SERVICES: s3}}", "", "gofakes3 PORT=4566", "checks no credentials"},
		{"queue: {image: redis, command: redis-server --requirepass x --appendonly yes}", "programs: {queue: miniredis}",
			"miniredis PORT=6379 PASSWORD=x", "without the setting appendonly; queue is miniredis v2."},
		{"", "programs: {queue: {stand-in: gofakes3, env: {PORT: 80}}}", "gofakes3 PORT=80", "a stand-in for S3"},
	} {
		d, problems := composed(t, c.services, c.fields)
		if problems != "" {
			t.Errorf("%s: %s", c.services, problems)
			continue
		}
		k := d.kind("queue")
		got := k.Program.Path
		for _, v := range k.Env {
			got += fmt.Sprintf(" %s=%s", v.Name, v.Values[0])
		}
		if notes := strings.Join(d.Notes, "; "); got != c.want || !strings.Contains(notes, c.note) || len(d.Kinds) != 2 || d.IsFront(k) {
			t.Errorf("%s\ngot  %s, with %v and the notes: %s\nwant %s, and %s", c.services, got, d.kindNames(), notes, c.want, c.note)
		}
	}
}

func TestServiceWaitsForStandInInPlaceOfItsSetup(t *testing.T) {
	d, problems := composed(t, `app: {build: api, depends_on: [buckets]}
  s3: {image: minio/minio}
  buckets: {image: minio/mc, entrypoint: [sh, -c, "mc alias set s3 http://s3:9000; mc mb s3/a"]}`, "")
	if problems != "" || d.kind("app").After["s3"] != "service_healthy" {
		t.Errorf("app waits for %v: %s", d.kind("app").After, problems)
	}
}

func TestFolderNamedLikeAField(t *testing.T) {
	d, problems := composed(t, "", "programs: {a: {program: stand-in}}")
	if problems != "" || d.kind("a").Program.standIn != nil {
		t.Errorf("the folder stand-in counts as a stand-in: %s", problems)
	}
}

func TestStandInMistakes(t *testing.T) {
	const kafka = "a: {image: apache/kafka}\n  "
	for _, c := range []struct{ services, fields, want string }{
		{kafka + "b: {image: apache/kafka}", "", "compose.yaml:4: b is a second broker"},
		{kafka + "b: {image: apache/kafka}", "programs: {b: none, a: {hosts: [b]}}", ""},
		{"a: {image: minio/minio, scale: 4}", "", "stand-ins form no cluster"},
		{"a: {image: redis}", "programs: {a: minredis}", `did you mean "miniredis"?`},
		{kafka, "programs: {a: {env: {TOPIC: x}}}", "kfake has no variable TOPIC, only PORT, TOPICS"},
		{kafka, "programs: {a: {replicas: 3}}", `unknown field of a stand-in "replicas"`},
		{kafka, "programs: {api: none}", "no service of the Compose file is a Go program"},
		{"a: {image: localstack/localstack}", "", "the image localstack/localstack cannot run here"},
	} {
		if _, problems := composed(t, c.services, c.fields); !strings.Contains(problems, c.want) || c.want == "" && problems != "" {
			t.Errorf("%s %s\ngot  %s\nwant %s", c.services, c.fields, problems, c.want)
		}
	}
}
