// The diagram: the layout of the canvas, and the parts that all runs share. A frame draws only the visible part, so its
// cost depends on the size of the window and not on the length of the run.

const GUTTER = 84;    // for the names of lanes, unless they are long
const OVERVIEW = 14;  // height of the bar that represents the whole run
const AXIS = OVERVIEW + 20;
const ODDS = 44;
const SERVICE = 78;   // latency and availability
const MOST_FAULT_ROWS = 4;
const FEWEST_REQUESTS_PLOTTED = 20;
const FOLDED_HEIGHT = 26;

// Gives overlapping faults rows of their own. Returns the number of rows.
function stackFaults(run) {
  const freeFrom = [];
  for (const fault of run.faults) {
    fault.row = freeFrom.findIndex((event) => event < fault.begin);
    if (fault.row < 0) fault.row = Math.min(freeFrom.length, MOST_FAULT_ROWS - 1);
    freeFrom[fault.row] = Math.max(freeFrom[fault.row] ?? 0, fault.end ?? Infinity);
  }
  return freeFrom.length;
}

const shownLanes = (run) =>
  [...run.lanes.keys()].filter((i) => !run.folded.has(i) && (!run.lanes[i].client || run.lanes[i].events.length > 0));

function layOutPanel(run, top, laneHeight, titled) {
  const panel = {run, top, rows: [], rowOf: []};
  let y = top + (titled ? 20 : 2);
  panel.faultsTop = y;
  y += (run.faultRows ??= stackFaults(run)) * (LINE + 4);
  if (run.requests.length >= FEWEST_REQUESTS_PLOTTED && run.count > MOST_LABELLED) {
    panel.latency = {top: y + 4, height: 44};
    panel.availability = {top: y + 56, height: 14};
    y += SERVICE;
  }
  const lanes = shownLanes(run), manyClients = lanes.filter((lane) => run.lanes[lane].client).length > 6;
  const clientHeight = !manyClients || laneHeight >= 44 ? Math.min(laneHeight, 34) : laneHeight >= 26 ? 12 : 3;
  for (const lane of lanes) {
    const height = run.lanes[lane].client ? clientHeight : laneHeight;
    const strip = height >= 26 ? 16 : Math.min(height - 1, 8);
    const below = Math.min(Math.round(Math.max((height - strip - 26) / 4, 3)), height - strip);
    panel.rows.push((panel.rowOf[lane] = {lane, top: y, height, strip, y: y + height - strip - below}));
    y += height;
  }
  if (run.folded.size > 0) {
    panel.folded = {top: y, height: FOLDED_HEIGHT, strip: 0, y: y + FOLDED_HEIGHT / 2};
    for (const lane of run.folded) panel.rowOf[lane] = panel.folded;
    y += FOLDED_HEIGHT;
  }
  panel.lanesBottom = y;
  panel.bottom = y + LINE + 5;
  return panel;
}

// The state of one drawing: the mapping from the scale to pixels, and the labels that wait until all marks are drawn.
class Frame {
  constructor(diagram, view) {
    Object.assign(this, {pen: diagram.pen, panels: diagram.panels, view, scale: view.scale, soon: [], later: []});
    this.left = diagram.gutter;
    this.right = diagram.width - 8;
    this.width = this.right - this.left;
    this.top = diagram.element.scrollTop;
    this.bottom = this.top + diagram.height;
    this.zoom = this.width / (view.to - view.from);
    this.summarised = this.panels.some(({run}) => this.eventsOf(run)[1] - this.eventsOf(run)[0] > this.width / (COLUMN + 1));
  }

  xOf(position) { return this.left + (position - this.view.from) * this.zoom; }
  xOfEvent(run, event) { return this.xOf(this.scale.ofEvent(run, event)); }
  xOfTime(time) { return this.xOf(this.scale.ofTime(time)); }
  positionAt(x) { return this.view.from + (x - this.left) / this.zoom; }
  shows(top, height) { return top < this.bottom && top + height > this.top; }

  // The first event on the screen, and the one after the last.
  eventsOf(run) { return [this.scale.eventFrom(run, this.view.from), this.scale.eventFrom(run, this.view.to)]; }

  // The two ends of a bar, cut off a little outside the screen. An end of null lies beyond the run's, so that the state
  // after the last event shows.
  xFrom(run, event) { return this.cutOff(this.xOfEvent(run, event)); }
  xUntil(run, event) {
    if (event !== null) return this.xFrom(run, event);
    return this.cutOff(Math.max(this.xOfEvent(run, run.count - 1), this.xOfTime(run.end)) + 28);
  }
  cutOff(x) { return Math.min(Math.max(x, this.left - 40), this.right + 40); }

  label(text, x, y, colour, ground) {
    return x >= this.left && x + this.pen.widthOf(text) <= this.right && this.pen.label(text, x, y, colour, ground);
  }

  // A label for the vertical line at x, kept on the screen.
  flag(text, x, y, colour) {
    if (x < this.left || x > this.right) return;
    const width = this.pen.widthOf(text);
    this.label(text, Math.max(this.left, Math.min(x - 4, this.right - width)), y, colour);
  }
}

class Diagram {
  constructor(element, canvas) { Object.assign(this, {element, canvas}); }

  // The height at which every lane has room for its labels.
  static idealHeight(runs) { return Diagram.stack(runs, 120).at(-1).bottom; }

  static stack(runs, laneHeight) {
    let top = AXIS + (runs[0].odds.points.length > 0 ? ODDS + 14 : 0);
    return runs.map((run) => {
      const panel = layOutPanel(run, top, laneHeight, runs.length > 1);
      top = panel.bottom;
      return panel;
    });
  }

  // Lanes are as tall as the window allows. If they do not fit at their minimum height, the diagram scrolls.
  layOut(runs) {
    this.height = this.element.clientHeight;
    let laneHeight = 122;
    do this.panels = Diagram.stack(runs, (laneHeight -= 2));
    while (this.panels.at(-1).bottom > this.height && laneHeight > (runs.length > 1 && !runs[0].located ? 14 : 26));
    this.canvas.parentElement.style.height = `${Math.max(this.panels.at(-1).bottom, this.height)}px`;
    this.width = this.element.clientWidth;
    this.pen = new PixelPen(this.canvas, this.width, this.height);
    this.nameLength = this.width > 760 ? 24 : 11;
    this.gutter = Math.max(GUTTER, ...runs.flatMap((run) => run.nodeNames).map((name) => Math.ceil(this.pen.widthOf(this.fitted(name))) + 14));
    this.latencies = latencyRange(runs);
  }

  // The end of a name tells the nodes of a tier apart.
  fitted(name) { return name.length <= this.nameLength ? name : clipped(name, this.nameLength - 3) + name.slice(-3); }

  draw(view) {
    const {pen} = this, context = pen.context, frame = (this.frame = new Frame(this, view));
    pen.taken = [];
    if (frame.summarised) pen.begin(frame.top);
    else pen.box(0, 0, this.width, this.height, pen.paper);
    context.save();
    context.translate(0, -frame.top);
    drawOdds(frame, this.panels[0].run);
    const panels = this.panels.filter((panel) => frame.shows(panel.top, panel.bottom - panel.top));
    for (const panel of panels) {
      if (this.panels.length > 1) drawTitle(frame, panel);
      drawRun(frame, panel);
      if (panel.latency && frame.shows(panel.latency.top, SERVICE)) drawService(frame, panel, this.latencies);
    }
    if (frame.summarised) pen.paint();
    for (const write of [...frame.soon, ...frame.later]) write();
    this.drawGutter(frame, panels);
    context.restore();
    pen.taken = [];
    pen.box(0, 0, this.width, AXIS - 2, pen.paper);
    drawOverview(frame);
    if (view.scale.name === "time") drawTimeAxis(frame);
    else drawMomentAxis(frame);
  }

  drawGutter(frame, panels) {
    const {pen} = this;
    const write = (text, y, colour) => pen.text(this.fitted(text), frame.left - 8 - pen.widthOf(this.fitted(text)), y, colour);
    pen.box(0, frame.top, frame.left, this.height, pen.paper);
    pen.box(frame.right, frame.top, 8, this.height, pen.paper);
    if (this.panels[0].run.odds.points.length > 0) {
      write("100 %", AXIS + 6, pen.muted);
      write("odds", AXIS + 5 + ODDS / 2, pen.ink);
      write("0 %", AXIS + 4 + ODDS, pen.muted);
    }
    for (const {run, rows, folded, latency, availability} of panels) {
      if (folded) write(counted(run.folded.size, "other"), folded.y, pen.muted);
      for (const row of rows.filter(({height}) => height >= 12)) write(run.lanes[row.lane].name, row.y + row.strip / 2, pen.ink);
      if (!latency) continue;
      write(duration(10 ** this.latencies.high), latency.top + 2, pen.muted);
      write("latency", latency.top + latency.height / 2, pen.ink);
      write(duration(10 ** this.latencies.low), latency.top + latency.height - 2, pen.muted);
      write("answered", availability.top + availability.height / 2, pen.ink);
    }
  }

  // The event nearest to a point of the canvas, in the lane under it.
  eventAt(x, y) {
    const {frame} = this, height = y + frame.top;
    const panel = this.panels.find(({bottom}) => height < bottom) ?? this.panels.at(-1), {run} = panel;
    const {lane} = panel.rows.find((row) => height < row.top + row.height) ?? panel.rows.at(-1);
    const events = run.lanes[lane].events, next = countBelow(events, frame.scale.eventFrom(run, frame.positionAt(x)));
    const distance = (event) => (event === undefined ? Infinity : Math.abs(frame.xOfEvent(run, event) - x));
    return {run, lane, event: events[distance(events[next]) < distance(events[next - 1]) ? next : next - 1]};
  }

  scrollTo(run, lane) {
    const row = this.panels.find((panel) => panel.run === run)?.rowOf[lane], element = this.element;
    if (!row) return;
    element.scrollTop = Math.max(Math.min(element.scrollTop, row.top - AXIS), row.top + row.height + LINE - this.height);
  }
}

function drawTitle(frame, {run, top}) {
  const {pen} = frame;
  pen.box(frame.left, top + 1, frame.width, 18, pen.panel);
  const text = clipped(`${run.name}: ${run.result}`, Math.floor(frame.width / pen.letter) - 2);
  frame.label(text, frame.left + 4, top + 11, run.violation ? pen.bad : pen.ink, null);
}

// The first points from which at least half of the runs, and all of them, violate the invariant.
function oddsMarks({runs, points}) {
  const from = (least) => points[points.findLastIndex(([, violated]) => violated < least) + 1];
  return {likely: from(runs / 2), inevitable: from(runs)};
}

function drawOdds(frame, run) {
  const {pen} = frame, {runs, points} = run.odds;
  if (points.length === 0) return;
  const top = AXIS + 4, at = ([event, violated]) => [frame.xOfEvent(run, event), top + ODDS * (1 - violated / runs)];
  pen.box(frame.left, top, frame.width, 1, pen.rule);
  pen.box(frame.left, top + ODDS, frame.width, 1, pen.rule);
  const curve = [...points, [run.violation.event, runs]].map(at);
  curve.forEach(([x, y], i) => {
    if (i > 0) pen.line(...curve[i - 1], x, y, pen.bad, 1.5);
    if (i < points.length) pen.box(x - 2, y - 2, 4, 4, pen.bad);
  });
  for (const [word, point] of Object.entries(oddsMarks(run.odds)).reverse()) {
    if (!point) continue;
    const [x, y] = at(point);
    pen.ring(x, y, 5, pen.bad, 1.5);
    frame.flag(word, x, y + 13, pen.bad);
  }
}

// The whole run in one bar, with its faults, the violation and the part that is on the screen.
function drawOverview(frame) {
  const {pen, scale, view} = frame, {run} = frame.panels[0];
  const xOf = (position) => frame.left + frame.width * Math.min(Math.max(position / scale.length, 0), 1);
  pen.box(frame.left, 3, frame.width, OVERVIEW - 5, pen.panel);
  let from = 0, to = -Infinity;  // bands that touch are drawn as one
  for (const {begin, end} of run.faults) {
    const x = xOf(scale.ofEvent(run, begin));
    if (x > to + 1) {
      if (to >= from) pen.box(from, 6, to - from, 3, pen.fault);
      from = x;
    }
    to = Math.max(to, xOf(scale.ofEvent(run, end ?? run.count - 1)));
  }
  if (to >= from) pen.box(from, 6, to - from, 3, pen.fault);
  if (run.violation) pen.cross(xOf(scale.ofEvent(run, run.violation.event)), 7.5, pen.bad, 3);
  pen.outline(xOf(view.from), 1, Math.max(xOf(view.to) - xOf(view.from), 3), OVERVIEW - 1, pen.chosen, 1);
  pen.text("whole run", frame.left - 8 - pen.widthOf("whole run"), 8, pen.muted);
}

function drawTimeTick(frame, x, text) {
  const {pen} = frame;
  if (frame.label(text + " ", x + 4, AXIS - 11, pen.muted, null)) pen.box(x, AXIS - 17, 1, 14, pen.pale);
}

function drawTimeAxis(frame) {
  const {view} = frame, least = Math.max(120 / frame.zoom, 1), power = Math.floor(Math.log10(least));
  const step = [1, 2, 5, 10].map((factor) => factor * 10 ** power).find((step) => step >= least);
  for (let time = Math.max(Math.ceil(view.from / step), 0) * step; time < view.to; time += step) {
    drawTimeTick(frame, frame.xOf(time), seconds(time, Math.max(9 - Math.floor(Math.log10(step)), 0)));
  }
}

// Labels the times of events, since round times are not evenly spaced on this scale.
function drawMomentAxis(frame) {
  const {scale, view} = frame;
  const digits = scale.timeAt(view.to) - scale.timeAt(view.from) > 2e9 ? 3 : 6;
  for (let x = frame.left; x < frame.right;) {
    const moment = countBelow(scale.positions, frame.positionAt(x));
    if (moment === scale.positions.length) break;
    x = Math.max(x, frame.xOf(scale.positions[moment]));
    drawTimeTick(frame, x, seconds(scale.times[moment], digits));
    x += 96;
  }
}
