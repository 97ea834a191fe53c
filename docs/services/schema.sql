CREATE TABLE stock (item text PRIMARY KEY, n bigint NOT NULL);
CREATE TABLE prices (item text PRIMARY KEY, cents bigint NOT NULL, version bigint NOT NULL);
CREATE TABLE invoices (series text NOT NULL, number bigint NOT NULL);
CREATE TABLE charges (idempotency_key text PRIMARY KEY, order_id text NOT NULL);
