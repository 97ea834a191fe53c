services:
  migrate: {build: step, command: [step, 1s], working_dir: /empty}
  auth:
    build: step
    command: [step, 2s, listen]
    container_name: login
    depends_on: {migrate: {condition: service_completed_successfully}}
  api:
    build: step
    command: [step, 0s, listen]
    working_dir: /app
    environment: {GREETING: "{name}"}
    volumes: ["./note.txt:/app/note.txt"]
    depends_on: {auth: {condition: service_healthy}}
