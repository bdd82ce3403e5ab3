// An application that exports spans with the official OpenTelemetry SDK, in each encoding to each collector.
//
//   node sdk_application.js URL…
//
// It prints each export as a line of OTLP/JSON, by the SDK's own serializer. A trace has spans at all collectors.
import {createRequire} from "node:module";

const require = createRequire(new URL("../../build/sdk/", import.meta.url));
const {ROOT_CONTEXT, SpanStatusCode, createTraceState, trace} = require("@opentelemetry/api");
const {JsonTraceSerializer} = require("@opentelemetry/otlp-transformer");
const {resourceFromAttributes} = require("@opentelemetry/resources");
const {BasicTracerProvider, BatchSpanProcessor, RandomIdGenerator} = require("@opentelemetry/sdk-trace-base");

const TRACES = 20;
const schemaUrl = "https://opentelemetry.io/schemas/1.26.0";
const attributes = {
  "text": "naïve 追跡 🌋 \"quoted\" \\ \n\u0000",
  "empty": "",
  "long": "SELECT 1; ".repeat(100),
  "zero": 0,
  "negative": -42,
  "large": Number.MAX_SAFE_INTEGER,
  "ratio": 0.1 + 0.2,
  "tiny": 5e-324,
  "yes": true,
  "no": false,
  "texts": ["a", "", null],
  "numbers": [1, 2.5],
  "none": [],
};

function providerFor(url, encoding, compression) {
  const {OTLPTraceExporter} = require(`@opentelemetry/exporter-trace-otlp-${encoding}`);
  class PrintingExporter extends OTLPTraceExporter {
    export(spans, done) {
      console.log(Buffer.from(JsonTraceSerializer.serializeRequest(spans)).toString());
      super.export(spans, done);
    }
  }
  const exporter = new PrintingExporter({url, compression, timeoutMillis: 60_000});
  return new BasicTracerProvider({
    resource: resourceFromAttributes({"service.name": `${encoding}-${compression}`, "collector": url}, {schemaUrl}),
    // The spans exceed these limits, so that they carry counts of dropped items.
    spanLimits: {attributeCountLimit: 13, eventCountLimit: 2, linkCountLimit: 1, attributePerLinkCountLimit: 2},
    spanProcessors: [new BatchSpanProcessor(exporter, {exportTimeoutMillis: 60_000})],
  });
}

function recordTrace(providers, number) {
  const ids = new RandomIdGenerator();
  const remote = {traceId: ids.generateTraceId(), spanId: ids.generateSpanId(), traceFlags: 1, isRemote: true,
    traceState: createTraceState("vendor=a,other=b")};
  const links = [{context: remote}, {context: remote, attributes}];
  let parent = number % 2 ? trace.setSpanContext(ROOT_CONTEXT, remote) : ROOT_CONTEXT;
  for (const provider of providers) {
    const span = provider.getTracer("shop", "1.2.3", {schemaUrl})
        .startSpan(`GET /cart/${number}`, {kind: number % 5, attributes, links}, parent);
    span.setAttribute("dropped", 1).addEvent("dropped").addEvent("retry", attributes);
    span.recordException(new Error("out of stock"));
    span.setStatus(number % 3 ? {code: SpanStatusCode.ERROR, message: "épuisé"} : {code: SpanStatusCode.OK});
    parent = trace.setSpan(parent, span);
    provider.getTracer("bare").startSpan("", {}, parent).end();
    span.end();
  }
}

const providers = process.argv.slice(2).flatMap((url) => ["proto", "http"].flatMap((encoding) =>
  ["none", "gzip"].map((compression) => providerFor(url, encoding, compression))));
for (let number = 0; number < TRACES; ++number) recordTrace(providers, number);
await Promise.all(providers.map((provider) => provider.shutdown()));
