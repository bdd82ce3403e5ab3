// The clients' view: their operations as bars, and latency and availability over time.

function requestText(run, request) {
  const text = run.texts[request.text];
  return request.ending === Ending.answered ? text : `${text.replace(/, outcome unknown$/, "")}, ${ENDINGS[request.ending]}`;
}

function drawRequests(frame, {run}, row, first, last) {
  const {pen} = frame, requests = run.lanes[row.lane].requests;
  pen.box(frame.left, row.y, frame.width, 1, pen.rule);
  let drawnTo = -Infinity;
  let i = Math.max(firstWhere(0, requests.length, (i) => requests[i].asked >= first) - 1, 0);
  for (; i < requests.length && requests[i].asked <= last; ++i) {
    const request = requests[i], x1 = frame.xUntil(run, request.ended || null);
    if (x1 - drawnTo < 1 && !request.proves) continue;
    const x0 = frame.xFrom(run, request.asked);
    drawnTo = x1;
    const answered = request.ending === Ending.answered, width = Math.max(x1 - x0, 1);
    const colour = request.proves ? pen.bad : answered ? pen.good : pen.muted;
    if (width < 6) {
      pen.box(x0, row.y, width, answered ? row.strip : row.strip / 2, colour);
      continue;
    }
    if (answered) pen.box(x0, row.y, width, row.strip, colour + "22");
    if (answered || request.proves) pen.outline(x0, row.y, width, row.strip, colour, request.proves ? 2 : 1);
    else pen.box(x0, row.y, width, 2, colour), pen.box(x0, row.y, 1, row.strip, colour);  // a bar that is never closed
    const x = Math.max(x0 + 11, frame.left + 3), room = Math.floor((Math.min(x1, frame.right) - x - 10) / pen.letter);
    if (row.strip < LINE || (room < 5 && !request.proves)) continue;
    const text = (request.proves ? "✕ " : "") + requestText(run, request), y = row.y + row.strip / 2 + 1;
    frame.soon.push(() => {
      if (!request.proves) frame.label(clipped(text, room), x, y, pen.ink, null);
      else frame.label(text, text.length <= room ? x : x0 - 12 - pen.widthOf(text), y, pen.bad, null);
    });
  }
}

const BIN = 6;  // pixels

// For the requests made in each bin: the numbers of answered and failed ones, and the extreme latencies.
function serviceBins(frame, run) {
  const {requests} = run, from = frame.scale.eventFrom(run, frame.view.from), bins = new Map();
  for (let i = firstWhere(0, requests.length, (i) => requests[i].asked >= from); i < requests.length; ++i) {
    const {asked, ending, latency} = requests[i], x = frame.xOfEvent(run, asked);
    if (x > frame.right) break;
    if (ending === Ending.open) continue;
    const place = Math.floor(x / BIN) * BIN;
    if (!bins.has(place)) bins.set(place, {answered: 0, failed: 0, least: Infinity, most: 0, failedAfter: 0});
    const bin = bins.get(place);
    if (ending === Ending.answered) {
      ++bin.answered;
      bin.least = Math.min(bin.least, latency);
      bin.most = Math.max(bin.most, latency);
    } else {
      ++bin.failed;
      bin.failedAfter = Math.max(bin.failedAfter, latency);
    }
  }
  return bins;
}

// The powers of ten between which the latencies of these runs lie.
function latencyRange(runs) {
  let least = Infinity, most = 0;
  for (const {latency, ending} of runs.flatMap((run) => run.requests)) {
    if (ending === Ending.open) continue;
    least = Math.min(least, Math.max(latency, 1000));
    most = Math.max(most, latency);
  }
  const low = Math.floor(Math.log10(Math.min(least, 1e9)));
  return {low, high: Math.max(Math.ceil(Math.log10(most)), low + 1)};
}

function drawService(frame, {run, faults, latency, availability}, {low, high}) {
  const {pen} = frame;
  shade(pen, faults, latency.top, availability.top + availability.height - latency.top);
  const yOf = (time) => latency.top + latency.height * (1 - Math.max(Math.log10(time) - low, 0) / (high - low));
  for (let power = low; power <= high; ++power) pen.box(frame.left, yOf(10 ** power), frame.width, 1, pen.rule);
  for (const [x, bin] of serviceBins(frame, run)) {
    if (bin.answered > 0) pen.box(x + 1, yOf(bin.most) - 1.5, 3, yOf(bin.least) - yOf(bin.most) + 3, pen.good);
    if (bin.failed > 0) pen.cross(x + 2, yOf(bin.failedAfter), pen.bad, 2);
    const height = (availability.height * bin.answered) / (bin.answered + bin.failed);
    pen.box(x + 2, availability.top, 1, availability.height - height, pen.bad);
    pen.box(x, availability.top + availability.height - height, BIN - 1, height, pen.good);
  }
}
