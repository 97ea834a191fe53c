services:
  orders:
    build: {args: {SERVICE: orders}}
    ports: ["8080"]
    deploy: {replicas: 2}
    environment:
      DATABASE_URL: postgres://shop:secret@db/shop
      FIXED: "no"
    depends_on: [db, cache, payments]
  payments:
    build: {args: {SERVICE: payments}}
    environment:
      DATABASE_URL: postgres://shop:secret@db/shop
    depends_on: [db]
  db:
    image: postgres:15
    command: -c idle_in_transaction_session_timeout=1s
    environment: {POSTGRES_USER: shop, POSTGRES_PASSWORD: secret}
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql"]
  cache:
    image: redis:7
    command: redis-server --appendonly yes --appendfsync always
