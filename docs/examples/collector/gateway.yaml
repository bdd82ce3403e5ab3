# A gateway: it keeps failed traces, slow traces and a quarter of the others.
receivers:
  otlp:
    protocols:
      grpc:
        endpoint: 0.0.0.0:4317

processors:
  memory_limiter:
    check_interval: 1s
    limit_mib: 1500
  tail_sampling:
    decision_wait: 10s
    policies:
      - name: errors
        type: status_code
        status_code: {status_codes: [ERROR]}
      - name: slow
        type: latency
        latency: {threshold_ms: 1000}
      - name: others
        type: probabilistic
        probabilistic: {sampling_percentage: 25}

exporters:
  otlp_grpc:
    endpoint: traces.example.com:4317
    headers:
      authorization: Bearer ${env:TOKEN}
    sending_queue:
      queue_size: 1000

service:
  pipelines:
    traces:
      receivers: [otlp]
      processors: [memory_limiter, tail_sampling]
      exporters: [otlp_grpc]
