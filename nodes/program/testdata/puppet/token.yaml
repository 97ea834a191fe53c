# Adds a secret to compose.yaml.
services:
  api:
    environment: {API_TOKEN: canary-4711}
