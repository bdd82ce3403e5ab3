# The configuration that own_collector.txtpb runs. Without `fsync`, or with a `batch` processor, it can lose spans.
extensions:
  file_storage:
    directory: /node  # the node's simulated disk
    fsync: true

receivers:
  otlp:
    protocols:
      http:
        endpoint: 0.0.0.0:4318  # faultline's applications export here

exporters:
  otlp_http:
    endpoint: http://backend:4318  # faultline's backend
    sending_queue:
      storage: file_storage

service:
  extensions: [file_storage]
  pipelines:
    traces:
      receivers: [otlp]
      exporters: [otlp_http]
