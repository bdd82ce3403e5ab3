# The operator's agents balance over a StatefulSet, which merges two values of a ConfigMap.
apiVersion: v1
kind: ConfigMap
metadata: {name: sampler-files, namespace: watch}
data:
  base: |
    receivers:
      otlp: {protocols: {grpc: {endpoint: "${env:POD_IP}:4317", max_recv_msg_size_mib: 16}}}
    extensions:
      file_storage/queue: {directory: /queue, fsync: true}
    exporters:
      otlphttp/store:
        endpoint: https://user:hunter2@hunter2.example.com/hunter2?key=hunter2
        headers:
          hunter2: ${env:TOKEN}
        sending_queue:
          storage: file_storage/queue
          queue_size: 1
          num_consumers: ${CONSUMERS}
    service:
      extensions: [file_storage/queue]
      pipelines:
        traces: {receivers: [otlp], exporters: [otlphttp/store]}
  site: |
    exporters:
      otlphttp/store:
        sending_queue:
          queue_size: ${env:QUEUE:-2}
  queue: "5000"
---
apiVersion: v1
kind: Secret
metadata: {name: token}
stringData: {token: hunter2}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: sampler, namespace: watch}
spec:
  replicas: 3
  template:
    metadata: {labels: {app: sampler}}
    spec:
      terminationGracePeriodSeconds: 45
      volumes:
        - name: files
          configMap:
            name: sampler-files
            items: [{key: site, path: a.yaml}, {key: base, path: b.yaml}]
      containers:
        - name: collector
          args: [--config, /etc/b.yaml, "--config=file:/etc/a.yaml", --set=token=hunter2]
          volumeMounts: [{name: files, mountPath: /etc}]
          resources: {limits: {memory: 1.5Gi}}
          env:
            - {name: TOKEN, value: hunter2}
            - {name: CONSUMERS, value: "4"}
            - {name: QUEUE, valueFrom: {configMapKeyRef: {name: sampler-files, key: queue}}}
---
apiVersion: v1
kind: Service
metadata: {name: ring, namespace: watch}
spec: {clusterIP: None, selector: {app: sampler}}
---
apiVersion: opentelemetry.io/v1beta1
kind: OpenTelemetryCollector
metadata: {name: edge}
spec:
  mode: daemonset
  config:
    receivers: {otlp: {protocols: {http: {}}}}
    exporters:
      loadbalancing:
        protocol: {otlp: {timeout: 1s}}
        resolver: {k8s: {service: ring.watch, return_hostnames: true}}
    service:
      pipelines:
        traces: {receivers: [otlp], exporters: [loadbalancing]}
