// Faults, losses, queues and memory in rows over one time axis. Each row is scaled to its own peak, which its caption
// names. Under the pointer, the captions give the values of that moment.

const FULL_QUEUE = 1e6, LEAST_QUEUE_SCALE = FULL_QUEUE / 50;  // one request in a large queue must not look alarming

function svgElement(tag, attributes, ...children) {
  const made = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

class PipelinePlots {
  constructor(data, findings) {
    this.data = data;
    this.length = Math.max(data.plotted, 1);
    this.captions = [];
    this.bands = data.faults.map((fault) => this.band(fault)).join("");
    this.element = block("plots", this.axis(), this.faultRows(),
                         findings.filter(({fate}) => fate !== "in flight").map((group) => this.countRow(group)),
                         data.stages.slice(0, -1).flatMap((_, stage) => this.levelRows(stage)),
                         data.groups.filter(({fate}) => fate === "stored").map((group) => this.countRow(group)));
    this.element.onpointermove = ({clientX}) => {
      const {left, width} = this.element.querySelector(".plot").getBoundingClientRect();
      this.point((clientX - left) / width);
    };
    this.element.onpointerleave = () => this.point(-1);
  }

  // Plots are 100 wide and 100 high.
  xOf(time) { return Number(Math.min((100 * time) / this.length, 100).toFixed(3)); }
  band({begin, end}) { return `M${this.xOf(begin)} 0H${Math.max(this.xOf(end), this.xOf(begin) + 0.2)}V100H${this.xOf(begin)}Z`; }

  // A negative value leaves a gap: the process is down.
  line(values, peak) {
    return values.map((value, i) => {
      if (value < 0) return "";
      const start = values[i - 1] >= 0 ? "V" : `M${this.xOf(i * this.data.bucket)} `;
      const height = value > 0 ? Math.max((84 * value) / peak, 3) : 0;
      return `${start}${(100 - height).toFixed(1)}H${this.xOf((i + 1) * this.data.bucket)}`;
    }).join("");
  }
  area(values, peak) { return `${this.line(values.map((value) => Math.max(value, 0)), peak)}V100H0Z`; }

  // `paths` has an outline for each class.
  drawing(paths) {
    return svgElement("svg", {viewBox: "0 0 100 100", preserveAspectRatio: "none", "aria-hidden": "true"},
                      ...Object.entries(paths).map(([name, d]) => svgElement("path", {class: name, d})));
  }

  row(className, title, plot, summary, textAt) {
    const caption = block("caption", summary);
    this.captions.push({caption, summary, textAt});
    return block(`row ${className}`, block("title", title), block("plot", plot), caption);
  }

  point(share) {
    const inside = share >= 0 && share < 1, bucket = Math.floor((share * this.length) / this.data.bucket);
    this.element.style.setProperty("--pointer", inside ? `${100 * share}%` : "-9px");
    for (const {caption, summary, textAt} of this.captions) caption.textContent = inside ? textAt(bucket) : summary;
  }

  label(text, time) { return element("span", {style: `left: ${this.xOf(time)}%`}, text); }

  axis() {
    const {bucket, end, plotted} = this.data, power = 10 ** Math.floor(Math.log10(this.length / 9));
    const step = [1, 2, 5, 10, 20].map((factor) => factor * power).find((step) => step * 9 >= this.length);
    const ticks = Array.from({length: Math.ceil((0.95 * this.length) / step)}, (_, i) => this.label(`${(i * step) / 1e9} s`, i * step));
    return this.row("axis", element("h2", {}, "Over time"), ticks, `${plotted < end ? "then idle until" : "the run ends at"} ${seconds(end, 1)}`,
                    (i) => `from ${seconds(i * bucket, 2)} to ${seconds((i + 1) * bucket, 2)}`);
  }

  // A row for each kind, and for each set of victims if they are few.
  faultRows() {
    const {faults} = this.data;
    const rowsBy = (keyOf) => [...new Set(faults.map(keyOf))].map((key) => faults.filter((fault) => keyOf(fault) === key));
    const byVictims = rowsBy(({kind, nodes}) => `${kind} ${nodes}`);
    return (byVictims.length <= 4 ? byVictims : rowsBy(({kind}) => kind)).map((faults) => this.faultRow(faults));
  }

  faultRow(faults) {
    const {data} = this, {kind} = faults[0];
    const victims = (faults) => someOf([...new Set(faults.flatMap(({nodes}) => nodes))].map((node) => data.nodes[node].name)) || "all nodes";
    const when = faults.length > 1 ? counted(faults.length, "time") : period(faults[0].begin, faults[0].end);
    return this.row("faults", [element("b", {}, "fault"), ` ${kind.replaceAll("_", " ")}`],
                    this.drawing({bars: faults.map((fault) => this.band(fault)).join("")}), `${victims(faults)}, ${when}`, (i) => {
      const active = faults.filter(({begin, end}) => begin < (i + 1) * data.bucket && Math.max(end, begin + 1) > i * data.bucket);
      return active.length > 0 ? victims(active) : "none";
    });
  }

  countRow(group) {
    const {data} = this, lost = group.fate === "lost", way = lost ? wayTo(data, group.destination) : "";
    return this.row(toneOf(group), [element("b", {}, data.stages[group.stage].name), ` ${lost ? reasonOf(group).label : group.fate}`],
                    this.drawing({bands: this.bands, bars: this.area(group.series, Math.max(...group.series))}),
                    amountOf(group) + way, (i) => amountOf(group, group.series[i]));
  }

  levelRows(stage) {
    const nodes = this.data.nodes.filter((node) => node.stage === stage), rows = [];
    if (nodes.some(({queueSize}) => queueSize > 0)) rows.push(this.levelRow(nodes, "queue", (level) => `${percent(level / FULL_QUEUE)} full`));
    if (nodes.some(({memory}) => memory.some((bytes) => bytes > 0))) rows.push(this.levelRow(nodes, "memory", byteSize));
    return rows;
  }

  // A line for each node, over the area of the highest.
  levelRow(nodes, level, format) {
    const highest = nodes[0][level].map((_, i) => nodes.reduce((a, b) => (b[level][i] > a[level][i] ? b : a)));
    const values = highest.map((node, i) => node[level][i]), peak = Math.max(...values);
    const textAt = (i) => (values[i] < 0 ? "down" : values[i] === 0 ? "empty" : `${format(values[i])} at ${highest[i].name}`);
    const top = level === "queue" ? Math.max(peak, LEAST_QUEUE_SCALE) : peak;
    const lines = nodes.map((node) => this.line(node[level], top)).join("");
    return this.row(level === "queue" && peak >= FULL_QUEUE ? "queue full" : level, [element("b", {}, this.data.stages[nodes[0].stage].name), ` ${level}`],
                    this.drawing({bands: this.bands, area: this.area(values, top), lines}),
                    (peak > 0 ? "peak " : "") + textAt(values.indexOf(peak)), textAt);
  }
}
