// The state of the view: the shown runs, the scale, its visible part, and the selected event. The page's address holds
// all of it.

const OPENING_EVENTS = 44;  // how many events of a long run are shown at first, up to its violation

const showsEvents = () => document.body.dataset.tab === "events";

class Viewer {
  constructor(picture) {
    this.picture = picture;
    this.diagram = new Diagram(byId("diagram"), byId("canvas"));
    this.panels = new Panels((run, event, lane) => this.select(run, event, lane));
    this.main = picture.runs[0];
    this.uninvolved = this.main.uninvolvedLanes();
    this.fold(this.uninvolved);
    this.query = "";
    this.found = [];
    this.panels.showHeader(picture);
    document.body.classList.toggle("told", this.main.chosen !== undefined);
    byId("twin").hidden = !picture.twin;
    byId("violation").hidden = !this.main.violation;
    this.open(location.hash);
  }

  // --- the address ---

  open(address) {
    const {main, picture} = this, given = new URLSearchParams(address.slice(1));
    const number = (name) => (given.get(name) ? Number(given.get(name)) : NaN);
    const run = picture.runs[number("run")] ?? main;
    const beside = !picture.twin || run !== main || given.get("twin") === "1";
    const closeUp = (shown) => (shown.count <= MOST_LABELLED ? shown.chosen : shown.located && !shown.numbers);  // programs: not at heartbeats
    const scale = Object.hasOwn(SCALES, given.get("scale")) ? given.get("scale") : closeUp(main) ? "steps" : "time";
    this.runs = beside ? picture.runs : [main];
    this.scale = new Scale(this.runs, scale);
    this.layOut();
    const named = run.time[number("event")] !== undefined;
    const event = named ? number("event") : run.violation?.event ?? run.steps[0] ?? 0;
    if (!named && this.uninvolved.size > 0) this.showStory(main);
    else if (named || closeUp(run)) this.showAround(run, event);
    else this.showAll();
    this.select(run, event, run.lanes.findIndex((lane) => lane.name === given.get("node")));
    if (number("from") < number("to") && isFinite(number("to") - number("from"))) this.show(number("from"), number("to"));
    byId("query").value = given.get("search") ?? "";
    this.search(byId("query").value);
  }

  address() {
    const {run, picture} = this, rounded = (position) => Number(position.toFixed(2));
    const address = new URLSearchParams({event: this.event, node: run.lanes[this.lane].name, scale: this.scale.name,
                                         from: rounded(this.from), to: rounded(this.to)});
    if (run !== this.main) address.set("run", picture.runs.indexOf(run));
    if (picture.twin) address.set("twin", Number(this.runs.length > 1));
    if (this.query) address.set("search", this.query);
    return `#${address}`;
  }

  // Browsers limit how often the address may change, so it is updated once the view stops moving.
  changed() {
    clearTimeout(this.addressTimer);
    this.addressTimer = setTimeout(() => showsEvents() && history.replaceState(null, "", this.address()), 150);
    this.frameRequest ??= requestAnimationFrame(() => {
      this.frameRequest = null;
      this.diagram.draw(this);
    });
  }

  // --- the visible part ---

  layOut() {
    if (!showsEvents()) return;
    const share = (100 * Diagram.idealHeight(this.runs)) / document.querySelector("main").clientHeight;
    const most = this.runs.length > 1 ? 80 : 68;
    document.documentElement.style.setProperty("--diagram", `${Math.min(Math.max(share, 40), most)}%`);
    this.panels.showLegend(this.runs);
    this.diagram.layOut(this.runs);
    for (const name in SCALES) byId(`scale-${name}`).ariaPressed = String(name === this.scale.name);
    byId("twin").ariaPressed = String(this.runs.length > 1);
    this.changed();
  }

  show(from, to) {
    const {length, name} = this.scale;
    const width = Math.min(Math.max(to - from, name === "time" ? 100 : 4), Math.max(length * 1.5, 4));
    this.from = Math.min(Math.max(from, -width / 2), length - width / 2);
    this.to = this.from + width;
    this.changed();
  }

  showWithMargins(from, to) { this.show(from - (to - from) * 0.03, to + (to - from) * 0.09); }
  showAll() { this.showWithMargins(0, this.scale.length); }

  showStory(run) { this.showWithMargins(this.scale.ofEvent(run, run.steps[0]), this.positionOf(run, run.steps.at(-1))); }

  // A short story is shown whole.
  showAround(run, event) {
    const last = Math.min(event + OPENING_EVENTS / 4, run.count - 1);
    const fits = event === run.steps.at(-1) && last - run.steps[0] < MOST_LABELLED;
    const first = Math.max(Math.min(last - OPENING_EVENTS, fits ? run.steps[0] - 1 : last), 0);
    if (run.count <= OPENING_EVENTS * 1.5) this.showAll();
    else this.showWithMargins(this.scale.ofEvent(run, first), Math.max(this.scale.ofEvent(run, last), this.positionOf(run, event)));
  }

  // A violation that the final checks found is placed after the last event.
  positionOf(run, event) {
    const atEnd = run.violation?.atEnd && event === run.violation.event;
    return atEnd ? this.scale.ofTime(run.end) : this.scale.ofEvent(run, event);
  }

  move(share) {
    const by = (this.to - this.from) * share;
    this.show(this.from + by, this.to + by);
  }

  // Without a position it zooms around the selected event, if that is on the screen.
  zoom(factor, position) {
    const selected = this.scale.ofEvent(this.run, this.event);
    position ??= selected >= this.from && selected <= this.to ? selected : (this.from + this.to) / 2;
    if (factor < 1 && this.to - this.from <= (this.scale.name === "time" ? 100 : 4)) return;
    this.show(position + (this.from - position) * factor, position + (this.to - position) * factor);
  }

  // The same events stay on the screen.
  rescale(runs, name) {
    const run = runs.includes(this.run) ? this.run : this.main, all = this.from <= 0 && this.to >= this.scale.length;
    const first = Math.min(this.scale.eventFrom(run, this.from), run.count - 1);
    const last = Math.max(this.scale.eventFrom(run, this.to) - 1, first);
    this.runs = runs;
    this.scale = new Scale(runs, name);
    this.layOut();
    if (all) this.showAll();
    else this.showWithMargins(this.scale.ofEvent(run, first), this.scale.ofEvent(run, last));
    if (run !== this.run) this.select(run, run.violation?.event ?? 0);
  }

  setScale(name) { this.rescale(this.runs, name); }
  toggleTwin() {
    if (this.picture.twin) this.rescale(this.runs.length > 1 ? [this.main] : this.picture.runs, this.scale.name);
  }

  fold(lanes) {
    for (const run of this.picture.runs) run.folded = new Set([...lanes].filter((lane) => lane < run.lanes.length));
  }
  toggleFolding() {
    this.fold(this.main.folded.size > 0 ? [] : [...this.uninvolved].filter((lane) => lane !== this.lane));
    this.layOut();
  }

  // --- the selected event ---

  select(run, event, lane) {
    if (!this.runs.includes(run)) this.rescale(this.picture.runs, this.scale.name);
    event = Math.min(event, run.count - 1);
    const places = run.placesOf(event), other = run !== this.run;
    const broken = run.violation?.event === event ? run.violation.lane : -1;
    this.lane = [lane, broken, this.lane].find((lane) => places.includes(lane)) ??
                places.find((lane) => !run.folded.has(lane)) ?? run.laneOf(event);
    if (run.folded.delete(this.lane)) this.layOut();
    Object.assign(this, {run, event});
    if (other) {
      this.panels.showTables(this.picture, run);
      this.search(this.query);
    }
    this.panels.showSteps(this);
    this.panels.scrollToStep();
    this.panels.showEvent(this, this.picture.runs.length > 1);
    this.diagram.scrollTo(run, this.lane);
    const share = (this.scale.ofEvent(run, event) - this.from) / (this.to - this.from);
    if (share < 0.01 || share > 0.99) this.move(share - 0.5);
    this.changed();
  }

  // The next (1) or previous (-1) of these sorted events; undefined at their end.
  neighbour(events, direction) {
    return direction > 0 ? events[countBelow(events, this.event + 1)] : events[countBelow(events, this.event) - 1];
  }

  walkCause(direction) {
    const {run} = this, event = run.chosen ? this.neighbour(run.steps, direction) : this.event + direction;
    if (event >= 0) this.select(run, event);
  }

  walkLane(direction) {
    const event = this.neighbour(this.run.lanes[this.lane].events, direction);
    if (event !== undefined) this.select(this.run, event, this.lane);
  }

  // To the lane above or below, in this run or the next, and its last event up to now.
  changeLane(direction) {
    const rows = this.runs.flatMap((run) => shownLanes(run).map((lane) => ({run, lane})));
    const row = rows[rows.findIndex(({run, lane}) => run === this.run && lane === this.lane) + direction];
    if (!row) return;
    const events = row.run.lanes[row.lane].events, until = countBelow(row.run.moment, this.run.moment[this.event] + 1);
    this.select(row.run, events[Math.max(countBelow(events, until) - 1, 0)], row.lane);
  }

  goToViolation() {
    const {main} = this;
    if (!main.violation) return;
    this.showAround(main, main.violation.event);
    this.select(main, main.violation.event);
  }

  // --- search ---

  search(query) {
    this.query = query;
    this.found = this.run.search(query);
    byId("matches").textContent = query.trim() ? counted(this.found.length, "event") : "";
    this.changed();
  }

  walkFound(direction) {
    const {found} = this, event = this.neighbour(found, direction) ?? found.at(direction > 0 ? 0 : -1);
    if (event === undefined) return;
    this.select(this.run, event);
    byId("matches").textContent = `${grouped(countBelow(found, event) + 1)} of ${grouped(found.length)}`;
  }
}
