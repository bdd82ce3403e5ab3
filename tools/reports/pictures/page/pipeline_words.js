// The operator's words for reasons, amounts and times.

// For each reason of a loss, and each finding about traces: a label, a sentence, and the settings to look at.
const REASONS = {
  queue_full: ["queue full", "The sending queue had no room for them.", "sending_queue.queue_size"],
  gave_up: ["retries ran out", "The export failed, and no further retry was allowed.", "retry_on_failure"],
  rejected: ["rejected", "The receiver found these spans invalid or oversized."],
  shutdown: ["shutdown", "The process shut down before it could export them."],
  refused: ["refused", "The export was refused with an error that is not retried."],
  crash: ["process stopped", "The process stopped while they were in its memory, or not safely on disk."],
  sampled_out: ["sampled out", "No policy kept their trace."],
  evicted: ["evicted", "Newer traces pushed them out of memory before their wait was over.", "num_traces"],
  endpoint_removed: ["endpoint removed", "They were still queued for a collector when the resolver stopped listing it."],
  duplicate: ["spare copy dropped", "The collector took them for duplicates of other spans."],
  disk_lost: ["store stopped", "The store restarted without them on its disk."],
  too_large: ["too large", "Their request or trace exceeded a size limit.", "send_batch_max_size, max_recv_msg_size_mib"],
  disk_full: ["disk full", "The persistent queue could not write them."],
  out_of_memory: ["out of memory", "The process exceeded its memory limit and was killed.", "memory_limiter"],
  missing: ["missing", "They were acknowledged, but never stored. No node reported their loss."],
  "in flight": ["still waiting", "The run ended before they were stored or lost.", "run.settle"],
  split: ["two deciders", "Spans of one trace reached different collectors, and each decided alone."],
  contradicted: ["opposite decisions", "One part of a trace was kept, and another was sampled out.", "decision_cache"],
};
const APPLICATION_SETTINGS = {queue_full: "traces.exporter", gave_up: "traces.exporter", "in flight": "run.settle"};

function reasonOf({reason, fate, stage}) {
  const key = reason ?? fate, [label, sentence, setting] = REASONS[key] ?? [key, ""];
  return {label, sentence, setting: stage === 0 ? APPLICATION_SETTINGS[key] : setting};
}

const isAboutTraces = ({fate}) => fate === "split" || fate === "contradicted";
const amountOf = (group, count = group.count) => `${counted(count, isAboutTraces(group) ? "trace" : "span")} ${group.fate}`;
const toneOf = ({fate}) => ({lost: "lost", stored: "stored", split: "torn", contradicted: "torn"})[fate] ?? "quiet";
const totalOf = (groups) => groups.reduce((sum, {count}) => sum + count, 0);

// A part never rounds to 0 % or 100 %.
function percent(share) {
  const rounded = Number((100 * share).toPrecision(2));
  return `${rounded === 100 && share < 1 ? "over 99" : rounded} %`;
}

function byteSize(bytes) {
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), 3);
  return `${Number((bytes / 1024 ** power).toPrecision(3))} ${["B", "KiB", "MiB", "GiB"][power]}`;
}

function period(first, last) {
  const [from, to] = [first, last].map((time) => seconds(time, 1).replace(" ", "\u00a0"));
  return from === to ? `at ${from}` : `from ${from} to ${to}`;
}

function someOf(names) {
  const shown = names.slice(0, names.length > 3 ? 2 : 3).map((name) => clipped(name, 60)).join(", ");
  return names.length > 3 ? `${shown} and ${names.length - 2} more` : shown;
}

function faultText({nodes}, fault) {
  const victims = someOf(fault.nodes.map((node) => nodes[node].name));
  return fault.kind.replaceAll("_", " ") + (victims && ` of ${victims}`);
}

// Empty if the backend is the only destination.
function wayTo({totals: {destinations}}, destination) {
  return destinations.length > 1 ? ` on the way to ${destinations[destination].name}` : "";
}
