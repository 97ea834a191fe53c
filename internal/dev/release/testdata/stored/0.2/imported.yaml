# Drafted from deployment.yaml. Comments say what is a guess.
scenario: deployment
shows: The services of deployment.yaml, a crash, and how they recover. Load and CPU times are guesses.
users:
  node-service.serve: 10/s    # nothing says the load: 10 requests per second
kubernetes: {machines: 3}    # a guess
services:
  node-service:
    replicas: 5
    serve: [1ms]    # a guess
faults:
  - at 10s for 1s: kill random 1 of node-service
  - at 20s for 15s: crash machine-1
run: 40s
