// One trace, hop by hop: a row for each span, and a column for each stage on its way.

const traceAddress = (finding, id) => `#trace=${id}&finding=${finding}`;

// The hops of a span at one stage, by node.
function visitsAt(data, span, stage) {
  const hops = span.hops.filter(({node}) => data.nodes[node].stage === stage);
  return [...new Set(hops.map(({node}) => node))].map((node) => {
    const own = hops.filter((hop) => hop.node === node), last = own.at(-1);
    const ends = span.stage === stage && (span.fate !== "lost" || last.reason === span.reason);
    return block(`visit ${ends ? toneOf(span) : ""}`, element("b", {}, data.nodes[node].name),
                 own.map((hop) => block("", muted(`${seconds(hop.time, 3)} `), hop.reason ? reasonOf(hop).label : hop.action)));
  });
}

function traceView(data, trace, destination) {
  const {path} = data.destinations[destination], ofDestination = (item) => item.destination === destination;
  const spans = trace.spans.filter(ofDestination), endings = trace.endings.filter(ofDestination);
  const fates = endings.map((ending) => `${amountOf(ending)} at ${data.stages[ending.stage].name}`).join(", ");
  const decisions = trace.decisions.map(({time, node, keep}) =>
    `At ${seconds(time, 3)}, ${data.nodes[node].name} ${keep ? "kept the trace" : "sampled the trace out"}.`);
  const rows = spans.map((span) => [
    [element("code", {}, span.id), block(toneOf(span), element("b", {}, span.fate), span.root ? muted(" · root span") : ""),
     span.hopsLeftOut > 0 ? muted(`${counted(span.hopsLeftOut, "step")} left out`) : ""],
    ...path.map((stage) => visitsAt(data, span, stage))]);
  return [element("p", {}, "Trace ", element("code", {}, trace.id), `${wayTo(data, destination)}: ${fates}.`),
          element("p", {}, decisions.join(" ")), ...waterfallOf(trace.waterfalls[destination].trace),
          scrolling("Hops", table(["span", ...path.map((stage) => data.stages[stage].name)], rows)),
          spans.length < totalOf(endings) ? muted(`Left out: ${counted(totalOf(endings) - spans.length, "span")} with the same fates.`) : ""];
}

// The trace `id`, with links to the other examples of its finding.
function followedTrace(data, findings, number, id) {
  const finding = findings[number] ?? findings[0];
  if (!finding) return [element("p", {className: "muted"}, "No trace was lost or split, so there is none to follow.")];
  const chosen = finding.examples.includes(id) ? id : finding.examples[0];
  const links = finding.examples.map((id, i) => element("a", {
    href: traceAddress(findings.indexOf(finding), id), ariaCurrent: String(id === chosen), ariaLabel: `Example ${i + 1}`}, String(i + 1)));
  return [element("h2", {}, "One trace, hop by hop"),
          block("choices", muted(`Examples of the ${amountOf(finding)} at ${data.stages[finding.stage].name}`), links),
          ...traceView(data, data.traces.find(({id}) => id === chosen), finding.destination)];
}
