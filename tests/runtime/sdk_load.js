// Applications that end spans at a steady rate, and export them with the official OpenTelemetry SDK.
//
//   node sdk_load.js SECONDS TIMEOUT_SECONDS URL…
//
// There is one application for each URL. At the end, it prints each span's seconds from its end until its
// acknowledgement as JSON, with null for a span that was given up.
import {createRequire} from "node:module";
import {setTimeout as sleep} from "node:timers/promises";

const require = createRequire(new URL("../../build/sdk/", import.meta.url));
const {OTLPTraceExporter} = require("@opentelemetry/exporter-trace-otlp-proto");
const {BasicTracerProvider, BatchSpanProcessor} = require("@opentelemetry/sdk-trace-base");

const SPANS_PER_SECOND = 10;
const [seconds, timeout] = process.argv.slice(2, 4).map(Number);
const delays = [];

class TimingExporter extends OTLPTraceExporter {
  export(spans, done) {
    super.export(spans, (result) => {
      for (const {endTime} of spans) delays.push(result.code ? null : Date.now() / 1e3 - endTime[0] - endTime[1] / 1e9);
      done(result);
    });
  }
}

async function run(url) {
  const exporter = new TimingExporter({url, timeoutMillis: timeout * 1e3});
  const provider = new BasicTracerProvider({spanProcessors: [new BatchSpanProcessor(exporter)]});
  for (const end = Date.now() + seconds * 1e3; Date.now() < end; await sleep(1e3 / SPANS_PER_SECOND))
    provider.getTracer("load").startSpan("work").end();
  await sleep(10e3);
  await provider.shutdown();
}

await Promise.all(process.argv.slice(4).map(run));
console.log(JSON.stringify(delays));
