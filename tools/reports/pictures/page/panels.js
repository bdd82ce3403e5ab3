// The run as text: the steps of the cause, the selected event with its node's state, and tables of all that the
// diagram draws. Texts of a run enter the page only as text nodes, so none of them can become markup.

const byId = (id) => document.getElementById(id);

function element(tag, properties, ...children) {
  const made = document.createElement(tag);
  Object.assign(made, properties).append(...children.flat());
  return made;
}

const muted = (text) => element("span", {className: "muted"}, text);
const link = (text, onclick) => element("button", {className: "link", onclick}, text);

function table(headings, rows) {
  const rowOf = (cells) => element("tr", {}, cells.map((cell) => element("td", {}, cell)));
  return element("table", {}, element("tr", {}, headings.map((text) => element("th", {}, text))), rows.map(rowOf));
}

function headlineOf({runs}) {
  const [{violation, verdict, result}] = runs;
  if (violation) return {verdict: violation.rule, tone: verdict, sentence: violation.sentence};
  if (runs.length === 1) return {verdict, tone: verdict, sentence: result};
  return {verdict: counted(runs.length, "run"), tone: "", sentence: runs.map(({name}) => name).join(", ")};
}

class Panels {
  // A click on an event calls `select(run, event, lane)`.
  constructor(select) { this.select = select; }

  eventLink(run, event, lane) { return link(`event ${grouped(run.numberOf(event))}`, () => this.select(run, event, lane)); }

  showHeader(picture) {
    const run = picture.runs[0], {verdict, tone, sentence} = headlineOf(picture);
    byId("verdict").textContent = verdict;
    byId("verdict").className = `verdict ${tone}`;
    byId("sentence").textContent = sentence;
    byId("about").textContent = [picture.about, run.violation?.summary].filter(Boolean).join(" · ");
    // The few settings that shrinking leaves are part of the cause.
    if (run.violation && picture.settings.length <= 6) byId("settings").textContent = picture.settings.join(" · ");
  }

  showLegend(runs) {
    const item = (text, draw) => {
      const canvas = element("canvas", {ariaHidden: "true"});
      draw(new Pen(canvas, 24, 16));
      return element("li", {}, canvas, text);
    };
    const states = new Set(runs.flatMap((run) => run.states.map(([, , name]) => run.texts[name])));
    const tick = (kind, y) => (pen) => (pen.box(0, y, 24, 1, pen.pale), drawTick(pen, kind, 12, y, pen.ink));
    byId("legend").replaceChildren(
        ...[...states].slice(0, 16).map((name) => item(name, (pen) => pen.state(name, 0, 2, 24, 12))),
        item("message", (pen) => pen.arrow(0, 14, 23, 2, pen.ink, 1.3)),
        item("lost", (pen) => (pen.line(0, 14, 18, 5, pen.bad, 1, [4, 3]), pen.cross(18, 5, pen.bad))),
        item(runs[0].numbers ? "timeout" : "timer", tick(Kind.timer, 14)),
        item("disk sync", tick(Kind.sync, 1)),
        item("fault", (pen) => (pen.box(0, 0, 24, 16, pen.faultFill), pen.box(0, 0, 24, 2, pen.fault))),
        ...(runs.some((run) => run.cuts.length > 0)
            ? [item("side of a partition", (pen) => drawBracket(pen, [{top: -3, height: 22}], 10, 6))] : []),
        ...(runs[0].violation && !runs[0].numbers ? [item("no part of the cause", (pen) => pen.arrow(0, 14, 23, 2, pen.pale, 1))] : []));
  }

  // The operations that prove a violation of consistency. Only the order of calls and returns is to scale.
  showProof(run) {
    const proof = byId("proof");
    proof.hidden = !run.proof;
    if (!run.proof) return;
    const {operations, sentences} = run.proof;
    const instants = [...new Set(operations.flatMap(({called, returned}) => [called, returned ?? called]))].sort((a, b) => a - b);
    const clients = [...new Set(operations.map(({client}) => client))];
    const bars = element("div", {className: "bars"}, clients.map((client, row) => {
      const name = element("code", {}, client);
      name.style.gridArea = `${row + 1} / 1`;
      return name;
    }));
    bars.style.gridTemplateColumns = `5ch repeat(${instants.length}, auto 10px)`;
    for (const {client, text, called, returned, event} of operations) {
      const bar = element("button", {className: returned === null ? "open" : "", ariaLabel: `${client}: ${text}`}, text);
      bar.onclick = () => this.select(run, event);
      const end = returned === null ? -1 : 2 * instants.indexOf(returned) + 3;
      bar.style.gridArea = `${clients.indexOf(client) + 1} / ${2 * instants.indexOf(called) + 2} / auto / ${end}`;
      bars.append(bar);
    }
    proof.replaceChildren(element("h2", {}, "The operations that prove it"), bars,
                          ...sentences.map((sentence) => element("p", {}, sentence.replace(/ \(lines? [^)]*\)/g, ""))));
  }

  // Lists the events of the story, or all events if the run has none. Only those around the selected event are listed.
  showSteps({run, event}) {
    const AROUND = 60, total = run.chosen ? run.steps.length : run.count - 1;
    const eventOf = (step) => (run.chosen ? run.steps[step] : step + 1);
    const current = Math.min(firstWhere(0, total, (step) => eventOf(step) >= event), total - 1);
    const list = byId("steps"), hadFocus = list.contains(document.activeElement);
    if (this.listed?.run !== run || current < this.listed.first || current >= this.listed.last) {
      const first = Math.max(current - AROUND, 0), last = Math.min(first + 2 * AROUND, total);
      this.listed = {run, first, last};
      const part = last - first < total ? `, ${grouped(first + 1)} to ${grouped(last)} of ${grouped(total)}` : "";
      byId("story-title").textContent = (run.subject ? `The story of ${run.subject}` : run.chosen ? "The story" : "Events") + part;
      list.replaceChildren(...Array.from({length: last - first}, (_, i) => this.step(run, eventOf(first + i))));
      this.showProof(run);
      byId("trace").replaceChildren(...(run.trace ? waterfallOf(run.trace) : []));
    }
    list.querySelectorAll("button").forEach((button, i) => {
      const nearest = this.listed.first + i === current;
      button.ariaCurrent = String(nearest && eventOf(current) === event);
      button.tabIndex = nearest ? 0 : -1;
      if (nearest && hadFocus) button.focus({preventScroll: true});
    });
  }

  scrollToStep() {
    const story = byId("story"), step = byId("steps").querySelector('[tabindex="0"]');
    if (!step) return;
    const bottom = step.offsetTop + step.offsetHeight + 8 - story.clientHeight;
    story.scrollTop = Math.min(Math.max(story.scrollTop, bottom), step.offsetTop - 8);
  }

  step(run, event) {
    const told = run.chosen ? run.storyOf(event)
                            : run.linesOf(event).map((text) => ({text, tone: run.kind[event] === Kind.fault ? "fault" : ""}));
    const lines = told.map(({text, tone}) => element("span", {className: tone}, text));
    if (run.violation?.event === event) lines.push(element("span", {className: "broken"}, `✕ ${run.violation.sentence}`),
                                                   ...(run.violation.stack ?? []).map((frame) => element("span", {}, `in ${frame}`)));
    return element("li", {}, element("button", {onclick: () => this.select(run, event)}, element("b", {}, grouped(run.numberOf(event))),
                                     muted(seconds(run.time[event])), element("span", {className: "lines"}, lines)));
  }

  showEvent({run, event, lane}, named) {
    const state = run.stateAt(lane, event), name = run.lanes[lane].name;
    const title = `${named ? run.name + ": " : ""}${name}${state ? ", " + state : ""}, after event ${grouped(run.numberOf(event))}`;
    const gap = event > 0 ? `, ${duration(run.time[event] - run.time[event - 1])} after the event before` : "";
    const note = run.inPast[event] || event === 0 ? "" : ". It is no part of the cause.";
    const inspector = byId("inspector"), hadFocus = inspector.contains(document.activeElement);
    inspector.replaceChildren(
        element("h2", {}, title), element("p", {className: "muted"}, seconds(run.time[event], 9) + gap + note),
        ...run.linesOf(event).map((line) => element("p", {}, element("code", {}, line))),
        ...this.messages(run, event), this.fields(run, event, lane));
    if (hadFocus) byId("details").focus();
    const changes = run.changesOf(event).filter((change) => change.lane === lane && event !== run.changes.from);
    byId("spoken").textContent = [title, seconds(run.time[event]), ...run.linesOf(event),
                                  ...changes.map(({field, value}) => `${field} is now ${value}`)].join(". ");
  }

  messages(run, event) {
    const {packets} = run, delivered = run.packetOf[event];
    const lines = run.packetsSentBy(event).slice(0, 50).map((packet) => {
      const fate = packets.fate[packet], to = packets.to[packet];
      const outcome = fate === Fate.delivered ? ["delivered in ", this.eventLink(run, run.deliveryOf(packet), to)]
                                              : [element("span", {className: fate === Fate.inFlight ? "" : "broken"}, run.fates[fate])];
      return element("p", {}, `Sends ${run.lanes[to].name} `, element("code", {}, run.packetText(packet)), ": ", outcome);
    });
    if (delivered < 0) return lines;
    const sender = this.eventLink(run, packets.sent[delivered], packets.from[delivered]);
    return [element("p", {}, `Sent ${duration(packets.flight[delivered])} earlier, in `, sender), ...lines];
  }

  // Changed fields come first.
  fields(run, event, lane) {
    if (run.lanes[lane].client) return "";
    if (event < run.changes.from) {
      return element("p", {className: "muted"}, "This page has the nodes' fields from ", this.eventLink(run, run.changes.from), " on.");
    }
    const changed = ({before}) => before !== undefined;
    const fields = run.fieldsAt(lane, event).sort((a, b) => changed(b) - changed(a));
    const made = table(["field", "value"], fields.map((field) => [
      field.name, changed(field) ? [element("del", {}, field.before), " → ", element("ins", {}, field.value)] : field.value]));
    fields.forEach((field, i) => made.rows[i + 1].classList.toggle("changed", changed(field)));
    return made;
  }

  showTables(picture, run) {
    const span = (begin, end) => [this.eventLink(run, begin), ` ${seconds(run.time[begin])} to ${end ? seconds(run.time[end]) : "the end"}`];
    const names = (lanes) => lanes.map((lane) => run.lanes[lane].name).join(" ");
    const linksOf = (cut) => cut.links.slice(0, 40).map(([from, to]) => `${names([from])}→${names([to])}`).join(" ");
    const marks = oddsMarks(run.odds), word = (point) => Object.keys(marks).filter((word) => marks[word] === point).join(", ");
    const others = picture.runs.filter((other) => other !== run);
    byId("tables").replaceChildren(...[
      this.foldedTable("Other runs", ["run", "result", "parts at"], others, (other) => [
        link(other.name, () => this.select(other, other.parting?.event ?? 0)), other.result,
        other.parting ? `event ${grouped(run.numberOf(other.parting.event))}` : ""]),
      this.foldedTable("Faults", ["fault", "when"], run.faults, (fault) => [fault.text, span(fault.begin, fault.end)]),
      this.foldedTable("Partitions", ["links that are cut", "when"], run.cuts, (cut) => [linksOf(cut), span(cut.begin, cut.end)]),
      this.foldedTable("States", ["node", "state", "from"], run.states, ([event, lane, name]) => [
        names([lane]), run.texts[name], [this.eventLink(run, event, lane), ` ${seconds(run.time[event])}`]]),
      this.foldedTable("Operations", ["client", "operation", "latency", "asked in"], run.requests, (request) => [
        names([request.lane]), requestText(run, request), request.ended ? duration(request.latency) : ENDINGS[Ending.open],
        this.eventLink(run, request.asked)]),
      this.foldedTable("Odds", ["re-randomised after", `violated, of ${run.odds.runs} runs`, "from here on"], run.odds.points,
                       (point) => [this.eventLink(run, point[0]), String(point[1]), word(point)]),
      this.foldedTable("Settings", ["not at its default"], picture.settings, (setting) => [setting]),
      ...picture.notes.map((note) => element("p", {className: "muted"}, note)),
      element("p", {className: "muted"}, "Digest ", element("code", {}, run.digest)),
    ]);
  }

  // Rows are made when the table is opened, and a hundred at a time.
  foldedTable(title, headings, items, cellsOf) {
    if (items.length === 0) return "";
    const details = element("details", {}, element("summary", {}, `${title} (${grouped(items.length)})`));
    const showFrom = (first) => {
      const rows = table(headings, items.slice(first, first + 100).map(cellsOf));
      const more = link("More", () => {
        more.remove();
        showFrom(first + 100).focus();
      });
      rows.tabIndex = -1;
      details.append(rows, first + 100 < items.length ? more : "");
      return rows;
    };
    details.addEventListener("toggle", () => showFrom(0), {once: true});
    return details;
  }
}
