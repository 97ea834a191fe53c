package installed

import (
	"crypto/md5"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/statement"
	"github.com/orrery-sim/orrery/sim"
)

// checkingRole is the role with which a [Session] logs in, so that scripts may change all passwords.
const checkingRole = "orrery_checks"

// postgresDefaults make a start cheap. A spec can override them.
var postgresDefaults = []string{"shared_buffers=16MB", "max_files_per_process=128", "timezone=UTC", "log_timezone=UTC"}

// postgresFixed override a spec. The path of the data folder is the same in all runs.
var postgresFixed = []string{
	"listen_addresses=", "port=5432", "unix_socket_directories=/proc/self/cwd", "unix_socket_group=",
	"logging_collector=off", "log_destination=stderr", "log_line_prefix=[%p] ", "update_process_title=off",
	"huge_pages=off", "shared_memory_type=mmap", "dynamic_shared_memory_type=mmap", "jit=off",
	"wal_sync_method=fdatasync", "wal_init_zero=off", "wal_recycle=off", "recovery_init_sync_method=syncfs",
}

// postgresRefused are the settings that need other files, programs or servers.
var postgresRefused = []string{
	"config_file", "hba_file", "ident_file", "data_directory", "external_pid_file", "ssl_cert_file", "ssl_key_file",
	"archive_command", "restore_command", "primary_conninfo", "synchronous_standby_names",
}

func (s *Server) preparePostgres() (err error) {
	if s.Spec.User == "" || s.Spec.Database == "" {
		panic("installed: PostgreSQL needs a user and a database")
	}
	s.Port = "5432"
	s.recipe = recipe{
		args: []string{s.program, "-D", "/proc/self/cwd"}, socket: ".s.PGSQL.5432", forks: true,
		stop:     sigint, // the STOPSIGNAL of the official image: a fast shutdown
		turnTime: 100 * time.Microsecond,
		decoder:  func() statement.Decoder { return &statement.Postgres{} },
	}
	s.keepAlive = keepAlive{ // the defaults are those of Linux
		s.Spec.seconds("tcp_keepalives_idle", 7200), s.Spec.seconds("tcp_keepalives_interval", 75), s.Spec.number("tcp_keepalives_count", 9),
	}
	settings := slices.Clone(postgresDefaults)
	for _, given := range s.Spec.Settings {
		name := strings.ReplaceAll(strings.ToLower(given.Name), "-", "_")
		if slices.Contains(postgresRefused, name) {
			return refusedSetting(name)
		}
		if name == "port" {
			if s.Port, err = port(given.Value); err != nil {
				return err
			}
		}
		settings = append(settings, name+"="+given.Value)
	}
	if settings = append(settings, postgresFixed...); majorOf(s.Version) >= 18 {
		settings = append(settings, "io_method=sync")
	}
	for _, setting := range settings {
		s.args = append(s.args, "-c", setting)
	}
	s.image, err = cachedImage(s.Digest, s.buildPostgres)
	return err
}

func refusedSetting(name string) error {
	return fmt.Errorf("the setting %s needs a file, a program or a server outside of the sandbox\nhint: leave it out for the simulation", name)
}

func port(text string) (string, error) {
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil || n == 0 {
		return "", fmt.Errorf("the port is %q, expected a number from 1 to 65535", text)
	}
	return strconv.FormatUint(n, 10), nil
}

// buildPostgres does what the entry point of the official image does at its first start.
func (s *Server) buildPostgres() (image, error) {
	empty, err := s.initdb()
	if err != nil {
		return nil, err
	}
	content, _, err := s.rehearse(empty, func(p *sim.Proc, in *Instance) error {
		if err := s.createDatabase(p, in); err != nil {
			return fmt.Errorf("cannot create the database %s: %w", s.Spec.Database, err)
		}
		for _, script := range s.Spec.Scripts {
			if err := script.run(p, in); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	// These caches contain addresses of memory. The server removes them at its start anyway.
	content = slices.DeleteFunc(content, func(f file) bool { return strings.HasSuffix(f.name, "/pg_internal.init") })
	method := "md5" // or SCRAM, for a role that has such a password
	if s.Spec.Password == "" {
		method = "trust"
	}
	return content.with("pg_hba.conf", "local all "+checkingRole+" trust\nlocal all all "+method+"\n"), nil
}

func (s *Server) initdb() (image, error) {
	folder, err := s.host.newFolder(nil)
	if err != nil {
		return nil, err
	}
	defer remove(folder)
	program := filepath.Join(filepath.Dir(s.program), "initdb")
	out, err := s.host.runTool(folder, program, "--pgdata=/proc/self/cwd",
		"--username="+s.Spec.User, "--auth=trust", "--encoding=UTF8", "--locale=C.UTF-8", "--wal-segsize=1", "--no-sync")
	if err != nil {
		return nil, fmt.Errorf("%s has failed: %s", program, describeEnd(out, err))
	}
	return readImage(folder)
}

func (s *Server) createDatabase(p *sim.Proc, in *Instance) error {
	session, err := in.open(p, s.Spec.User, "postgres")
	if err != nil {
		return err
	}
	defer session.Close()
	statements := []string{"CREATE ROLE " + checkingRole + " LOGIN SUPERUSER"}
	if s.Spec.Database != "postgres" {
		statements = append(statements, "CREATE DATABASE "+quoteName(s.Spec.Database))
	}
	if s.Spec.Password != "" { // with SCRAM, each connection of a program would compute 4,096 hashes
		hash := md5.Sum([]byte(s.Spec.Password + s.Spec.User))
		statements = append(statements, fmt.Sprintf("ALTER ROLE CURRENT_USER PASSWORD 'md5%x'", hash))
	}
	for _, sql := range statements {
		if _, err := session.Query(sql); err != nil {
			return err
		}
	}
	return nil
}

func quoteName(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }
