package importer

import (
	"strings"
	"testing"
)

func TestNoSecretsOfPods(t *testing.T) {
	draft, err := Files("testdata/pods.yaml")
	if err != nil || len(draft) == 0 || strings.Contains(string(draft), "hunter2") {
		t.Errorf("%v\n%s", err, draft)
	}
}

func TestDatabases(t *testing.T) {
	for image, want := range map[string]bool{
		"redis:7": true, "docker.io/bitnami/postgresql@sha256:00": true, "mcr.microsoft.com/mssql/server:2022": true, "shop/user-db:1": true,
		"redis/redis-stack-server": true, "rediscommander/redis-commander": false, "mongo-express": false, "redis-example/web": false,
		"example.com/feedback": false,
	} {
		if isDatabase(image) != want {
			t.Errorf("%s is a database: %v", image, !want)
		}
	}
}
