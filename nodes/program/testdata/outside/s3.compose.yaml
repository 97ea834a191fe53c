services:
  objects: {build: objects, depends_on: [buckets]}
  s3: {image: minio/minio, command: server /data}
  buckets: {image: minio/mc, entrypoint: [sh, -c, "mc alias set s3 http://s3:9000 user secret && mc mb s3/shop"]}
