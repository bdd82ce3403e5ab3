// A run as the page holds it. tools/reports/pictures/page.cc writes the data: columns of numbers, and one table of texts.
// Event 0 is the start of the run. Times are nanoseconds.

const Kind = {start: 0, delivery: 1, timer: 2, sync: 3, request: 4, timeout: 5, fault: 6, other: 7};
const LineKind = {packet: "p", sync: "s", restart: "r", struct: "f"};
const Fate = {delivered: 0, inFlight: 1};  // every other fate is a loss
const Ending = {open: 0, answered: 1, refused: 2, timedOut: 3};
const MOST_UNFOLDED = 20;  // nodes
const MOST_NAMED = 7;      // an event at more nodes is told as one of a group
const ENDINGS = ["no answer yet", "answered", "refused", "timed out"];

// The first index in [low, high) at which `reached` is true. It must be true from there on.
function firstWhere(low, high, reached) {
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (reached(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

// How many of the sorted numbers are less than `value`.
function countBelow(sorted, value, low = 0) {
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle] < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

function runningSum(differences) {
  const sums = new Float64Array(differences.length);
  for (let i = 0, sum = 0; i < sums.length; ++i) sums[i] = sum += differences[i];
  return sums;
}

const grouped = (number) => String(number).replace(/\B(?=(\d{3})+$)/g, ",");
const counted = (number, noun) => `${grouped(number)} ${noun}${number === 1 ? "" : "s"}`;
const seconds = (time, digits = 6) => `${(Math.floor(time / 10 ** (9 - digits)) / 10 ** digits).toFixed(digits)} s`;
function duration(time) {
  const [unit, name] = [[1e9, "s"], [1e6, "ms"], [1e3, "µs"]].find(([unit]) => time >= unit * 0.9995) ?? [1, "ns"];
  return `${Number((time / unit).toPrecision(3))} ${name}`;
}

// The engine knows nodes only by number. With traces, its texts get "gateway/0" for "n5".
function nameNodes(run) {
  const named = (text) => text.replace(/\bn(\d+)\b/g, (word, node) => run.nodeNames[node] || word);
  run.texts = run.texts.map(named);
  for (const lane of run.lanes) lane.name = named(lane.name);
  for (const fault of run.faults) fault.text = named(fault.text);
}

class Run {
  constructor(data) {
    if (data.nodeNames.length > 0) nameNodes(data);
    Object.assign(this, data);
    this.time = runningSum(data.events.gap);
    this.count = this.time.length;
    this.kind = data.events.kind;
    this.otherPlaces = new Map(data.places.map(([event, ...lanes]) => [event, lanes]));
    this.steps = runningSum(data.steps);
    this.numbers = data.numbers && runningSum(data.numbers);
    // For a violation by the cluster as a whole, as at the end of the run, every earlier event is in the causal past.
    this.located = data.violation?.lane >= 0;
    this.inPast = new Uint8Array(this.count).fill(this.located ? 0 : 1, 0, data.violation ? data.violation.event + 1 : this.count);
    for (const event of runningSum(data.past)) this.inPast[event] = 1;
    this.changes.event = runningSum(data.changes.event);
    this.lanes = data.lanes.map((lane) => ({...lane, events: [], past: [], losses: [], states: [], requests: []}));
    this.indexEvents();
    this.indexPackets();
    this.indexRequests();
    for (const [event, lane, name] of data.states) this.lanes[lane].states.push({event, name: this.texts[name]});
    this.folded = new Set();  // the lanes that share one row
  }

  // In a large cluster, the nodes that occur in the story only in groups, such as "all 100 nodes crash".
  uninvolvedLanes() {
    const nodes = [...this.lanes.keys()].filter((lane) => !this.lanes[lane].client);
    if (!this.chosen || nodes.length <= MOST_UNFOLDED) return new Set();
    const involved = new Set([Math.max(this.violation?.lane ?? 0, 0)]);
    for (const event of this.steps) {
      const places = this.placesOf(event), packet = this.packetOf[event];
      if (places.length <= MOST_NAMED) places.forEach((lane) => involved.add(lane));
      if (packet >= 0) involved.add(this.packets.from[packet]);
    }
    return new Set(nodes.filter((lane) => !involved.has(lane)));
  }

  indexEvents() {
    for (let event = 0; event < this.count; ++event) {
      for (const place of this.placesOf(event)) {
        this.lanes[place].events.push(event);
        if (this.inPast[event]) this.lanes[place].past.push(event);
      }
    }
  }

  indexPackets() {
    const packets = this.packets;
    packets.sent = runningSum(packets.sent);
    packets.end = packets.sent.map((event, i) => this.time[event] + packets.flight[i]);
    packets.latestEnd = packets.end.slice();  // of this packet and all before it
    this.packetOf = new Int32Array(this.count).fill(-1);
    for (let i = 0; i < packets.sent.length; ++i) {
      if (i > 0) packets.latestEnd[i] = Math.max(packets.end[i], packets.latestEnd[i - 1]);
      if (packets.fate[i] === Fate.delivered) this.packetOf[this.deliveryOf(i)] = i;
      else if (packets.fate[i] !== Fate.inFlight) this.lanes[packets.from[i]].losses.push(packets.sent[i]);
    }
  }

  indexRequests() {
    this.requests = this.requests.map(([asked, ended, ending, text]) => ({asked, ended, ending, text}));
    for (const request of this.requests) {
      request.lane = this.laneOf(request.asked);
      request.latency = (request.ended ? this.time[request.ended] : this.end) - this.time[request.asked];
      this.lanes[request.lane].requests.push(request);
    }
    for (const operation of this.proof?.operations ?? []) {
      const request = this.requests.find(({asked}) => asked === operation.event);
      if (request) request.proves = true;
    }
  }

  // The lanes at which an event happens. A fault may have several, or none.
  placesOf(event) {
    const lane = this.events.lane[event];
    return lane >= 0 ? [lane] : this.otherPlaces.get(event) ?? [];
  }
  laneOf(event) { return this.placesOf(event)[0] ?? 0; }

  // A page of programs leaves events out, but shows the run's own numbers.
  numberOf(event) { return this.numbers?.[event] ?? event; }
  // The lines that the story has of this event.
  storyOf(event) { return this.chosen?.filter((line) => line.event === this.numberOf(event)) ?? []; }

  linesOf(event) { return this.texts[this.events.text[event]].split("\n"); }
  lineKindsOf(event) { return this.events.patterns[this.events.lineKinds[event]]; }
  deliveryOf(packet) { return this.packets.sent[packet] + this.packets.outcome[packet]; }

  // A delivered packet's text is in the first line of its delivery: "n1 hears from n0: Vote{t1}".
  packetText(packet) {
    if (this.packets.fate[packet] !== Fate.delivered) return this.texts[this.packets.outcome[packet]];
    const line = this.linesOf(this.deliveryOf(packet))[0];
    return line.slice(line.indexOf(": ") + 2);
  }

  packetsSentBy(event) {
    const first = countBelow(this.packets.sent, event);
    return Array.from({length: countBelow(this.packets.sent, event + 1) - first}, (_, i) => first + i);
  }

  stateAt(lane, event) {
    const states = this.lanes[lane].states;
    return states[firstWhere(0, states.length, (i) => states[i].event > event) - 1]?.name ?? "";
  }

  changesOf(event) {
    const {event: events, lane, field, text} = this.changes;
    const changes = [];
    for (let i = countBelow(events, event); events[i] === event; ++i) {
      changes.push({lane: lane[i], field: this.fields[field[i]], value: this.texts[text[i]]});
    }
    return changes;
  }

  // A node's fields after an event. `before` is set where the event changed the field.
  fieldsAt(node, event) {
    const {event: events, lane, field, text} = this.changes;
    const fields = this.fields.map((name) => ({name}));
    for (let i = 0; i < events.length && events[i] <= event; ++i) {
      if (lane[i] !== node) continue;
      const known = fields[field[i]];
      if (events[i] === event) known.before = known.value;
      known.value = this.texts[text[i]];
    }
    return fields.filter(({value}) => value !== undefined);
  }

  // The events whose lines, changed fields or lost messages contain every word of the query, in any case.
  search(query) {
    const words = query.toLowerCase().split(/\s+/).filter(Boolean).slice(0, 30);
    if (words.length === 0) return [];
    const wordsIn = (text) => words.reduce((bits, word, i) => bits | (text.includes(word) << i), 0);
    const inText = Int32Array.from(this.texts, (text) => wordsIn(text.toLowerCase()));
    const inFate = this.fates.map(wordsIn);
    const inEvent = Int32Array.from(this.events.text, (text) => inText[text]);
    this.changes.text.forEach((text, i) => {
      if (this.changes.event[i] !== this.changes.from) inEvent[this.changes.event[i]] |= inText[text];
    });
    this.packets.fate.forEach((fate, i) => {
      if (fate !== Fate.delivered) inEvent[this.packets.sent[i]] |= inText[this.packets.outcome[i]] | inFate[fate];
    });
    const all = 2 ** words.length - 1;
    const found = [];
    inEvent.forEach((bits, event) => bits === all && found.push(event));
    return found;
  }
}

// The data of a large run is deflated, in base64.
async function readData() {
  const element = document.getElementById("data");
  const text = element.textContent;
  if (element.type === "application/json") return JSON.parse(text);
  const letters = atob(text);
  const bytes = new Uint8Array(letters.length);
  for (let i = 0; i < bytes.length; ++i) bytes[i] = letters.charCodeAt(i);
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate"))).json();
}
