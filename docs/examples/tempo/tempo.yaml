# The times that the environment can set have Tempo's defaults.
# Keep the dummy keys of the bucket: without keys, Tempo asks the cloud's metadata service.
target: scalable-single-binary
usage_report: {reporting_enabled: false}
server: {http_listen_port: 3200, grpc_listen_port: 9095}
distributor:
  receivers: {otlp: {protocols: {http: {endpoint: "{{address}}:4318" } } } }
  ring: {instance_addr: "{{address}}"}
ingester:
  max_block_duration: ${MAX_BLOCK_DURATION:-30m}
  complete_block_timeout: ${COMPLETE_BLOCK_TIMEOUT:-15m}
  lifecycler:
    address: "{{address}}"
    min_ready_duration: 1s
    ring: {replication_factor: 3}
memberlist:
  node_name: "{{name}}"
  bind_addr: ["{{address}}"]
  advertise_addr: "{{address}}"
  abort_if_cluster_join_fails: false
  join_members: [{{each tempo ', '}}"{{address}}:7946"{{end}}]
compactor:
  ring: {instance_addr: "{{address}}", wait_stability_min_duration: 5s}
metrics_generator:
  ring: {instance_addr: "{{address}}"}
# Fewer shards and workers than by default make a run cheaper.
query_frontend:
  trace_by_id: {query_shards: 2}
querier:
  max_concurrent_queries: 4
  frontend_worker: {frontend_address: "{{address}}:9095"}
storage:
  trace:
    backend: s3
    blocklist_poll: ${BLOCKLIST_POLL:-5m}
    pool: {max_workers: 4}
    wal: {path: "{{folder}}/wal"}
    s3:
      bucket: tempo
      endpoint: "s3:9000"
      insecure: true
      region: us-east-1
      access_key: unused
      secret_key: unused
