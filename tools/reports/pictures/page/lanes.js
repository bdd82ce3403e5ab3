// One run in the diagram: a lane for each node and client, with faults behind them and messages between them.
//
// `frame` is the state of one drawing (diagram.js), and `panel` is this run's position in it.

const MOST_LABELLED = 160;  // events on the screen
const COLUMN = 2;           // pixels that one bar of a summary covers

function drawRun(frame, panel) {
  const {run} = panel, [first, last] = frame.eventsOf(run);
  panel.faults = faultsOnScreen(frame, run, first, last);
  drawFaults(frame, panel);
  for (const row of panel.rows) {
    if (!frame.shows(row.top, row.height)) continue;
    if (run.lanes[row.lane].client) drawRequests(frame, panel, row, first, last);
    else drawStates(frame, panel, row, first, last);
  }
  if (panel.folded) frame.label("not in the story; the key f shows them", frame.left + 4, panel.folded.y, frame.pen.muted, null);
  drawCuts(frame, panel, first, last);
  drawVerticals(frame, panel);
  if (frame.summarised) {
    drawSummaries(frame, panel);
  } else {
    const shown = {first, last, packets: packetsOnScreen(frame, run, last), roomy: last - first <= frame.width / 22};
    for (const packet of shown.packets) drawPacket(frame, panel, packet, shown.roomy);
    for (let event = last - 1; event >= first; --event) drawEvent(frame, panel, event, shown.roomy);
    if (last - first <= MOST_LABELLED) frame.later.push(() => labelEvents(frame, panel, shown));
  }
  drawSelection(frame, panel);
}

// --- faults ---

const meets = ({begin, end}, first, last) => begin <= last && (end === null || end >= first - 1);

function faultsOnScreen(frame, run, first, last) {
  return run.faults.filter((fault) => meets(fault, first, last)).map((fault) => {
    const x0 = frame.xFrom(run, fault.begin);
    return {fault, x0, x1: Math.max(frame.xUntil(run, fault.end), x0 + 2)};
  });
}

function drawFaults(frame, panel) {
  const {pen} = frame;
  const shown = panel.faults, crowded = shown.length > 8;
  const ofLane = panel.run.lanes.map(() => []), everyLane = [...ofLane.keys()];
  for (const band of shown) {
    for (const lane of band.fault.lanes.length > 0 ? band.fault.lanes : everyLane) ofLane[lane].push(band);
  }
  for (const row of panel.rows) shade(pen, ofLane[row.lane], row.top, row.height);
  for (const {fault, x0, x1} of shown) {
    const y = panel.faultsTop + fault.row * (LINE + 4), x = Math.max(x0, frame.left) + 3;
    pen.box(x0, y + LINE, Math.max(x1 - x0 - 1, 1), 2, pen.fault);
    const room = crowded ? x1 + 12 - x : Infinity;
    if (pen.widthOf(fault.kind) > room) continue;
    [fault.text, fault.kind].some((text) => pen.widthOf(text) <= room && frame.label(text, x, y + LINE / 2, pen.fault, null));
  }
}

// Bands are sorted by their beginning. Where they overlap, the shade stays the same.
function shade(pen, bands, top, height) {
  let shadedTo = -Infinity;
  for (const {x0, x1} of bands) {
    const x = Math.max(x0, shadedTo);
    if (x1 > x) pen.box(x, top, (shadedTo = x1) - x, height, pen.faultFill);
  }
}

// Lanes whose links are cut alike form a side.
function sidesOf(cut) {
  const cutAt = new Map();
  const add = (lane, link) => cutAt.set(lane, (cutAt.get(lane) ?? new Set()).add(link));
  for (const [from, to] of cut.links) {
    add(from, `>${to}`);
    add(to, `<${from}`);
  }
  const sides = new Map();
  for (const [lane, links] of [...cutAt].sort(([a], [b]) => a - b)) {
    const key = [...links].sort().join();
    sides.set(key, [...(sides.get(key) ?? []), lane]);
  }
  return [...sides.values()];
}

// A partition is a pair of brackets around each side, and a dashed line between neighbours that it separates.
function drawCuts(frame, panel, first, last) {
  const {pen} = frame;
  for (const cut of panel.run.cuts) {
    if (!meets(cut, first, last)) continue;
    const x0 = frame.xFrom(panel.run, cut.begin), x1 = frame.xUntil(panel.run, cut.end);
    if (x1 - x0 < (frame.summarised ? 40 : 12)) continue;
    cut.sides ??= sidesOf(cut);
    cut.pairs ??= new Set(cut.links.map(([a, b]) => `${Math.min(a, b)} ${Math.max(a, b)}`));
    cut.sides.forEach((side, i) => {
      const rows = side.map((lane) => panel.rowOf[lane]).filter((row) => row && row !== panel.folded);
      const inset = Math.min(i * 4, (x1 - x0) / 4);
      if (rows.length === 0) return;
      drawBracket(pen, rows, x0 + inset, 6);
      if (cut.end !== null) drawBracket(pen, rows, x1 - inset, -6);
    });
    panel.rows.forEach((row, i) => {
      if (i === 0 || !cut.pairs.has(`${panel.rows[i - 1].lane} ${row.lane}`)) return;
      for (let x = x0; x + 6 < x1; x += 10) pen.box(x, row.top, 6, 1, pen.fault);
    });
  }
}

function drawBracket(pen, rows, x, serif) {
  const top = rows[0].top + 4, bottom = rows.at(-1).top + rows.at(-1).height - 4;
  pen.box(x - 0.5, top, 1, bottom - top, pen.fault);
  rows.forEach((row, i) => {
    const opens = rows[i - 1]?.top !== row.top - row.height, closes = rows[i + 1]?.top !== row.top + row.height;
    const y0 = row.top + (opens ? 4 : 0), y1 = row.top + row.height - (closes ? 4 : 0);
    pen.box(x - 1, y0, 2, y1 - y0, pen.fault);
    if (opens) pen.box(Math.min(x, x + serif), y0, Math.abs(serif), 2, pen.fault);
    if (closes) pen.box(Math.min(x, x + serif), y1 - 2, Math.abs(serif), 2, pen.fault);
  });
}

// --- states ---

function drawStates(frame, {run}, row, first, last) {
  const {pen} = frame, states = run.lanes[row.lane].states;
  let drawnTo = -Infinity;
  let i = Math.max(firstWhere(0, states.length, (i) => states[i].event >= first) - 1, 0);
  for (; i < states.length && states[i].event <= last; ++i) {
    const {name, event} = states[i];
    const x0 = frame.xFrom(run, event), x1 = frame.xUntil(run, states[i + 1]?.event ?? null);
    if (x1 - drawnTo < 1) continue;
    const x = Math.max(x0, drawnTo);
    pen.state(name, x, row.y, x1 - x, row.strip);
    drawnTo = x1;
    if (row.strip >= LINE && x1 - x > 16) frame.soon.push(() => labelState(frame, name, x, x1, row.y + row.strip / 2 + 1));
  }
}

// At the first free place of the strip.
function labelState(frame, name, x0, x1, y) {
  const {pen} = frame, look = lookOf(name), last = Math.min(x1, frame.right) - pen.widthOf(name);
  const ground = look.texture in TEXTURES ? pen.paper : look.texture === "solid" ? look.colour : null;
  for (let x = Math.max(x0 + 6, frame.left + 4); x <= last; x += 4) {
    if (frame.label(name, x, y, look.text ?? pen.ink, ground)) return;
  }
}

// --- events and messages ---

function packetsOnScreen(frame, run, last) {
  const {latestEnd, end, sent} = run.packets, from = frame.scale.timeAt(frame.view.from);
  const packets = [];
  for (let i = countBelow(latestEnd, from); i < sent.length && sent[i] < last; ++i) if (end[i] >= from) packets.push(i);
  return packets;
}

function isPacketInPast(run, packet) {
  const delivered = run.packets.fate[packet] === Fate.delivered;
  return run.inPast[delivered ? run.deliveryOf(packet) : run.packets.sent[packet]];
}

// A packet that does not arrive stops short of its receiver.
function courseOf(frame, {run, rowOf}, packet) {
  const {from, to, sent, end, flight, fate} = run.packets;
  const x0 = frame.xOfEvent(run, sent[packet]), y0 = rowOf[from[packet]].y, y1 = rowOf[to[packet]].y;
  if (fate[packet] === Fate.delivered) return [x0, y0, frame.xOfEvent(run, run.deliveryOf(packet)), y1];
  const x1 = frame.xOfTime(end[packet]);
  if (fate[packet] === Fate.inFlight) return [x0, y0, Math.max(x1, x0 + 14), y0 + (y1 - y0) * 0.5];
  if (flight[packet] === 0) return [x0, y0, x0 + 14, y0 + (y1 - y0) * 0.6];
  return [x0, y0, Math.max(x1, x0 + 14), y1 - Math.sign(y1 - y0) * 9];
}

function drawPacket(frame, panel, packet, roomy) {
  const {pen} = frame, {run} = panel, fate = run.packets.fate[packet];
  if (run.folded.has(run.packets.from[packet]) && run.folded.has(run.packets.to[packet])) return;
  const [x0, y0, x1, y1] = courseOf(frame, panel, packet);
  const ends = [run.packets.sent[packet], fate === Fate.delivered ? run.deliveryOf(packet) : -1];
  const chosen = frame.view.run === run && ends.includes(frame.view.event), dark = isPacketInPast(run, packet);
  const colour = chosen ? pen.chosen : !dark ? pen.pale : roomy ? pen.ink : pen.muted;
  if (fate === Fate.inFlight) return pen.line(x0, y0, x1, y1, pen.pale, 1, [2, 3]);
  if (fate !== Fate.delivered) {
    pen.line(x0, y0, x1, y1, dark ? pen.bad : pen.pale, 1, roomy ? [4, 3] : []);
    return pen.cross(x1, y1, dark ? pen.bad : pen.pale, roomy ? 4 : 2.5);
  }
  if (y0 === y1) return pen.line(x0, y0 - 4, x1, y1 - 4, colour);
  if (roomy || chosen) pen.arrow(x0, y0, x1, y1, colour, chosen ? 2 : dark ? 1.3 : 1, roomy && run.violation ? 8 : 2);
  else pen.line(x0, y0, x1, y1, colour);
}

function drawTick(pen, kind, x, y, colour) {
  if (kind === Kind.timer || kind === Kind.timeout) pen.box(x - 1, y - 13, 2, 13, colour);
  else if (kind === Kind.sync) pen.box(x - 1, y, 2, 14, colour), pen.box(x - 4, y + 12, 8, 2, colour);
  else pen.box(x - 2, y - 2, 4, 4, colour);
}

const radiusOf = (event) => (event >= 100 && event < 1000 ? 11 : 8);

// If there is room, a step of the cause is labelled with its number from the list of steps.
function drawEvent(frame, {run, rowOf}, event, roomy) {
  const {pen} = frame, x = frame.xOfEvent(run, event), kind = run.kind[event];
  if (kind === Kind.start) return;
  const numbered = roomy && run.numberOf(event) < 1000 && run.steps[countBelow(run.steps, event)] === event;
  const colour = !run.inPast[event] ? pen.pale : kind === Kind.fault ? pen.fault : pen.ink;
  for (const lane of run.placesOf(event)) {
    const y = rowOf[lane]?.y;
    if (y === undefined) continue;
    drawTick(pen, kind, x, y, colour);
    const number = String(run.numberOf(event)), radius = radiusOf(run.numberOf(event));
    if (!numbered || !pen.isFree(x - radius + 3, y - radius + 3, 2 * radius - 6, 2 * radius - 6)) continue;
    pen.ring(x, y, radius, colour, 1.3, pen.paper);
    pen.text(number, x - pen.widthOf(number) / 2, y + 0.5, colour);
    pen.take(x - radius, y - radius, 2 * radius, 2 * radius);
  }
}

// The captions above an event: its lines without the node's name. Deliveries are left out because their arrow has the
// text, and syncs because a tick shows them. So are the facts that a node repeats when it restarts.
function captionsOf(run, event, lane) {
  const name = run.lanes[lane].name + " ";
  if (run.lanes[lane].client) return [];
  const chosen = run.storyOf(event), kinds = run.lineKindsOf(event);
  const lines = chosen.length > 0 ? chosen : run.linesOf(event).map((text, i) => ({text, kind: kinds[i]}));
  const own = lines.filter(({text, kind}) => text.startsWith(name) && kind !== LineKind.packet && kind !== LineKind.sync);
  const restart = event !== run.violation?.event && own.find(({kind}) => kind === LineKind.restart);
  const withoutVerb = (text) => text.slice(text.indexOf(" ") + 1);
  return (restart ? [restart] : own).map(({text, kind}) => (kind === LineKind.struct ? withoutVerb : String)(text.slice(name.length)));
}

const typeOf = (text) => text.replace(/[{,].*/, "");

// Later events are closer to the violation, so they get free space first. The causal past has priority. Where events
// are dense, labels have only type names, and only the story's events have any. The selected event is labelled in full.
function labelEvents(frame, panel, {first, last, packets, roomy}) {
  const {run} = panel, {pen, view} = frame, wide = last - first <= frame.width / 42;
  for (const row of panel.rows) pen.take(frame.left, row.y - 3, frame.width, row.strip + 3);
  const selected = view.run === run && view.event >= first && view.event < last ? view.event : -1;
  if (selected > 0) labelEvent(frame, panel, selected, true);
  const matters = (event) => roomy || !run.chosen || run.storyOf(event).length > 0;
  for (const dark of roomy ? [1, 0] : [1]) {
    for (let event = last - 1; event >= Math.max(first, 1); --event) {
      if (run.inPast[event] === dark && event !== selected && matters(event)) labelEvent(frame, panel, event, wide);
    }
    for (const packet of packets.toReversed()) {
      if (isPacketInPast(run, packet) === dark && matters(run.packets.sent[packet])) labelPacket(frame, panel, packet, wide);
    }
  }
}

function labelEvent(frame, {run, rowOf}, event, wide) {
  const {pen} = frame, x = frame.xOfEvent(run, event), colour = run.inPast[event] ? pen.ink : pen.muted;
  for (const row of run.placesOf(event).map((lane) => rowOf[lane]).filter(Boolean)) {
    const place = ([text, y]) => {
      const width = pen.widthOf(text);
      return y - LINE / 2 >= row.top && frame.label(text, Math.min(x - width / 2, frame.right - width), y, colour);
    };
    let y = row.y - 21;
    for (const caption of captionsOf(run, event, row.lane).slice(wide ? -3 : -1).reverse()) {
      const full = clipped(caption, wide ? 40 : 22), type = clipped(typeOf(caption), 22);
      const text = wide || full === caption ? full : type;
      const placed = [[text, y], [text, y - LINE], [type, y]].find(place);
      if (!placed) break;
      y = placed[1] - LINE;
    }
  }
}

function labelPacket(frame, panel, packet, wide) {
  const {pen} = frame, {run} = panel, fate = run.packets.fate[packet];
  if (fate === Fate.inFlight) return;
  const [x0, y0, x1, y1] = courseOf(frame, panel, packet), text = run.packetText(packet);
  const lost = fate !== Fate.delivered, colour = lost ? pen.bad : pen.muted;
  const place = (label) => (lost ? [1] : [0.45, 0.6, 0.33, 0.72]).some((share) => {
    const x = x0 + (x1 - x0) * share + (lost ? 8 : -pen.widthOf(label) / 2);
    return frame.label(label, x, y0 + (y1 - y0) * share, colour);
  });
  if (!(wide && text.length <= 40 && place(text))) place(clipped(typeOf(text), 28));
}

// Above a lane's line, a bar for the events of each column of pixels. Below its strip, a cross where it lost messages.
function drawSummaries(frame, {run, rows}) {
  const {pen} = frame, edges = [];
  for (let x = frame.left; x <= frame.right; x += COLUMN) edges.push(frame.scale.eventFrom(run, frame.positionAt(x)));
  const countsOf = (events) => {
    const counts = new Int32Array(edges.length - 1);
    for (let i = 0, below = countBelow(events, edges[0]); i < counts.length; below += counts[i++]) {
      if (events[below] < edges[i + 1]) counts[i] = countBelow(events, edges[i + 1], below) - below;
    }
    return counts;
  };
  const nodes = rows.filter((row) => !run.lanes[row.lane].client && frame.shows(row.top, row.height));
  const counts = nodes.map((row) => countsOf(run.lanes[row.lane].events));
  const most = Math.max(4, ...counts.map((row) => Math.max(...row)));
  nodes.forEach((row, i) => {
    const {past, losses} = run.lanes[row.lane], room = Math.min(row.y - row.top - 3, 30);
    const dark = run.violation ? countsOf(past) : counts[i], lost = countsOf(losses);
    for (let column = 0, free = 0; column < lost.length; ++column) {
      const x = frame.left + column * COLUMN, height = Math.ceil(room * Math.sqrt(counts[i][column] / most));
      if (height > 0) pen.box(x, row.y - height, COLUMN, height, dark[column] ? pen.muted : pen.pale);
      if (lost[column] === 0 || column < free) continue;
      pen.cross(x, row.y + row.strip + 3, pen.bad, 2);
      free = column + 4;
    }
  });
}

// Marks the violation, and where this run diverges from the first. The first run shows where the second diverges.
function drawVerticals(frame, panel) {
  const {pen} = frame, {run, rowOf} = panel, top = panel.rows[0].top, bottom = panel.lanesBottom;
  const first = frame.panels[0].run, parting = run === first ? frame.panels[1]?.run.parting : run.parting;
  if (parting?.event > 0) {
    const other = run === first ? frame.panels[1].run : run;
    const x = Math.min(...[first, other].map((run) => frame.xOfEvent(run, Math.min(parting.event, run.count - 1))));
    pen.line(x, top, x, bottom, pen.good, 2, [2, 3]);
    frame.soon.push(() => frame.flag("◆ the runs part", x, bottom + LINE / 2 + 1, pen.good));
  }
  if (run.violation) {
    const {event, lane, rule, atEnd} = run.violation, x = atEnd ? frame.xOfTime(run.end) : frame.xOfEvent(run, event);
    pen.line(x, top, x, bottom, pen.bad, 1.5, [8, 3]);
    if (rowOf[lane]) pen.ring(x, rowOf[lane].y, radiusOf(run.numberOf(event)) + 4.5, pen.bad, 3, pen.paper);
    frame.flag(`✕ ${rule} violated`, x, bottom + LINE / 2 + 1, pen.bad);
  }
}

// Marks the search results and the selected event.
function drawSelection(frame, {run, rowOf, rows}) {
  const {pen, view} = frame, top = rows[0].top;
  if (view.run !== run) return;
  for (let x = frame.left; x < frame.right;) {
    const event = view.found[countBelow(view.found, frame.scale.eventFrom(run, frame.positionAt(x)))];
    if (event === undefined) break;
    x = Math.max(x, frame.xOfEvent(run, event));
    const y = (rowOf[run.laneOf(event)]?.y ?? top) - 16;
    for (let row = 0; row < 4; ++row) pen.box(x - 4 + row, y + 2 * row, 8 - 2 * row, 2, pen.found);  // a triangle
    x += 3;
  }
  if (rowOf[view.lane]) pen.ring(frame.xOfEvent(run, view.event), rowOf[view.lane].y, radiusOf(run.numberOf(view.event)) + 1, pen.chosen, 2.5);
}
