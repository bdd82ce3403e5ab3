// The operator's view of a run with spans: where, when and why spans were lost. tools/reports/pictures/pipeline_data.cc writes
// its data. Names enter the page only as text nodes.

const block = (className, ...children) => element("div", {className}, ...children);
const scrolling = (ariaLabel, child) => element("div", {className: "scrolling", tabIndex: 0, role: "group", ariaLabel}, child);

const FINDINGS = ["lost", "in flight", "split", "contradicted"];  // in the order of the table

class PipelinePage {
  // `tabs` leads to the other views.
  constructor(picture, tabs) {
    const data = (this.data = picture.pipeline), rank = ({fate}) => FINDINGS.indexOf(fate);
    this.findings = data.groups.filter((group) => rank(group) >= 0).sort((a, b) => rank(a) - rank(b) || b.count - a.count);
    this.totals = data.totals.destinations.map((at) => {
      const lost = at.lost.reduce((sum, {spans}) => sum + Number(spans), 0);
      const stored = Number(at.stored), inFlight = Number(at.in_flight), unknown = Number(at.unknown);
      return {lost, stored, inFlight, unknown, emitted: lost + stored + inFlight + unknown + Number(at.sampled_out)};
    });
    this.trace = element("section", {id: "followed", tabIndex: -1});
    document.body.append(element("div", {id: "pipeline", role: "main"},
        tabs, this.headline(), this.about(picture),
        data.destinations.map((_, destination) => this.flow(destination)), this.findingsTable(),
        new PipelinePlots(data, this.findings).element, this.trace, this.tables(), this.notes()));
  }

  // `given` has the parameters of the address.
  open(given) {
    this.trace.replaceChildren(...followedTrace(this.data, this.findings, Number(given.get("finding")), given.get("trace")));
    if (given.has("trace")) {
      this.trace.focus({preventScroll: true});
      this.trace.scrollIntoView();
    }
  }

  groupsOf(destination, fate) { return this.data.groups.filter((group) => group.destination === destination && group.fate === fate); }

  // About the destination that lost the most.
  headline() {
    const worst = this.totals.reduce((a, b) => ((b.lost - a.lost || b.inFlight - a.inFlight) > 0 ? b : a));
    const {lost, stored, emitted, inFlight, unknown} = worst, destination = this.totals.indexOf(worst), losses = this.groupsOf(destination, "lost");
    const heading = (className, lead, rest) => element("h1", {}, element("span", {className}, lead), rest);
    if (emitted === 0) return heading("quiet", "No span was emitted", "");
    if (unknown > 0) return heading(lost > 0 ? "lost" : "torn", `${grouped(unknown)} of ${counted(emitted, "span")} unknown`, `, ${grouped(lost)} others lost`);
    if (lost + stored + inFlight === 0) return heading("torn", `All ${counted(emitted, "span")} sampled out`, ", none stored");
    if (lost === 0) {
      const other = this.findings[0], rest = inFlight > 0 ? `${grouped(inFlight)} still in flight` : other && amountOf(other);
      return heading(rest ? "" : "stored", `None of ${counted(emitted, "span")} lost`, rest ? `, but ${rest}` : "");
    }
    const places = someOf([...new Set(losses.map(({stage}) => this.data.stages[stage].name))]);
    const when = period(Math.min(...losses.map(({first}) => first)), Math.max(...losses.map(({last}) => last)));
    return heading("lost", `${grouped(lost)} of ${counted(emitted, "span")} lost (${percent(lost / emitted)})`,
                   ` at ${places}${wayTo(this.data, destination)}, ${when}`);
  }

  about({about, runs: [run]}) {
    const {cutShort, totals: {traces}} = this.data;
    const fates = ["whole", "sampled_out", "partial", "lost", "in_flight", "unknown"].filter((fate) => traces[fate] > 0);
    return element("p", {className: "muted"}, about, " · traces: ",
                   fates.map((fate) => `${grouped(traces[fate])} ${fate.replace("_", " ")}`).join(", ") || "none",
                   cutShort && element("b", {className: "lost"}, ` · cut short: ${cutShort}`),
                   run.verdict === "violated" ? [" · ", element("a", {href: "#events"}, run.result)] : "");
  }

  // Each span counts once, at the stage where its way ends. So the figures of a stage add up.
  flow(destination) {
    const {stages, nodes, destinations} = this.data, {path} = destinations[destination];
    const figure = (tone, label, count) => block(`figure ${tone}`, element("span", {}, label), element("b", {}, grouped(count)));
    let left = this.totals[destination].emitted;
    return element("ol", {className: path.length > 6 ? "flow long" : "flow"}, path.map((stage) => {
      const {name, components} = stages[stage], members = nodes.filter((node) => node.stage === stage).length;
      const figures = [figure("", stage === 0 ? "emitted" : "in", left)];
      let className = "";
      for (const fate of ["sampled out", "lost", "in flight"]) {
        const count = totalOf(this.groupsOf(destination, fate).filter((group) => group.stage === stage));
        if (count === 0) continue;
        figures.push(figure(toneOf({fate}), fate, count));
        if (fate === "lost") className = "loses";
        left -= count;
      }
      figures.push(stage === path.at(-1) ? figure("stored", "stored", this.totals[destination].stored) : figure("", "out", left));
      return element("li", {className}, block("stage", element("b", {}, name), muted(` ×${members} `),
                                              element("small", {className: "muted"}, components.join(", "))), figures);
    }));
  }

  // Only times are compared, so the text claims no cause.
  faultsAround({first}) {
    const {data} = this, begun = data.faults.filter(({begin}) => begin <= first), active = begun.filter(({end}) => end >= first);
    if (data.faults.length === 0 || data.faultCount > data.faults.length) return "";
    if (begun.length === 0) return "began before any fault";
    const others = active.length > 1 ? ` and ${counted(active.length - 1, "other fault")}` : "";
    if (active.length > 0) return `began during ${faultText(data, active.at(-1))}${others}`;
    return `began after ${faultText(data, begun.reduce((a, b) => (b.end > a.end ? b : a)))}`;
  }

  findingsTable() {
    const {data} = this;
    if (this.findings.length === 0) return "";
    return block("findings", table(["what", "where", "when", "why"], this.findings.map((group, number) => {
      const {label, sentence, setting} = reasonOf(group), href = traceAddress(number, group.examples[0]);
      const nodes = [...group.nodes].sort((a, b) => b[1] - a[1]).map(([node]) => data.nodes[node].name);
      const follow = element("a", {href, onclick: () => this.trace.scrollIntoView()}, "Follow a trace");
      return [[element("b", {className: toneOf(group)}, amountOf(group)), block("aside", follow)],
              [data.stages[group.stage].name + wayTo(data, group.destination), block("aside", someOf(nodes))],
              [period(group.first, group.last), block("aside", group.fate === "in flight" ? "the end of the run" : this.faultsAround(group))],
              [sentence, block("aside", label, setting ? [" · see ", element("code", {}, setting)] : "")]];
    })));
  }

  tables() {
    const {data} = this, panels = new Panels(null);
    const endedAt = (node, fate) => grouped(data.groups.filter((group) => group.fate === fate)
        .reduce((sum, group) => sum + (new Map(group.nodes).get(node) ?? 0), 0));
    const nodes = data.nodes.map((node, number) => ({...node, number})).filter(({stage}) => stage < data.stages.length - 1);
    return scrolling("Tables", [
      panels.foldedTable("Nodes", ["node", "in seed files", "spans in, with repeats", "out", "sampled out", "lost", "peak queue", "peak memory"],
                         nodes.sort((a, b) => a.stage - b.stage), (node) => [
        node.name, `n${node.number}`, grouped(node.received), grouped(node.forwarded), endedAt(node.number, "sampled out"),
        endedAt(node.number, "lost"), node.queueSize > 0 ? `${grouped(node.queueUsed)} of ${grouped(node.queueSize)}` : "",
        node.stage > 0 ? byteSize(Math.max(0, ...node.memory)) : ""]),
      panels.foldedTable("Faults", ["fault", "when"], data.faults, (fault) => [faultText(data, fault), period(fault.begin, fault.end)]),
    ]);
  }

  notes() {
    const {faults, faultCount, bucket, groups, totals} = this.data;
    const notes = [`A step of a plot is ${duration(bucket)}. Each plot has its own scale. Levels have a line for each node.`, ...this.data.notes];
    if (faultCount > faults.length) notes.push(`The page has the first ${grouped(faults.length)} of ${grouped(faultCount)} faults.`);
    const spansAgree = this.totals.every((total, i) => ["lost", "stored"].every((fate) => total[fate] === totalOf(this.groupsOf(i, fate))));
    const tracesAgree = ["split", "contradicted"].every((fate) => Number(totals.traces[fate]) === totalOf(groups.filter((group) => group.fate === fate)));
    const why = this.data.ofPrograms ? "spans that the programs sampled out or still held" : "copies that arrived very late";
    if (!spansAgree || !tracesAgree) notes.push(`The totals at the top are those of the report. The other figures differ by ${why}.`);
    return notes.map((note) => element("p", {className: "aside"}, note));
  }
}
