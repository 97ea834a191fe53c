services:
  web:
    build: .
    ports: ["80:8000"]
    depends_on: [api]
    deploy: {replicas: 2}
  api:
    image: example.com/api:${VERSION:-latest}
    environment:
      - CACHE_ADDR=redis://${CACHE}:6379
      - DB_HOST
  cache: {image: "redis:8"}
  db: {image: "postgres:17"}
  jaeger: {image: jaegertracing/all-in-one}
