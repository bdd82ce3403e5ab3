// The horizontal axis, which all shown runs share.
//
// A moment is a place on it. The k-th event of an instant has the same moment in every run, so runs are aligned for as
// long as they agree. A scale says how far apart two neighbouring moments are.

const SCALES = {
  time: (gap) => gap,
  steps: () => 1,
  log: (gap) => 1 + Math.log10(1 + gap / 1000),  // 1 µs takes 1.3 units, 1 ms takes 4, and 1 s takes 7
};

class Scale {
  // Sets `moment` of each run: the moments of its events.
  constructor(runs, name) {
    this.name = name;
    const times = [];
    const next = runs.map(() => 0);
    for (const run of runs) run.moment = new Int32Array(run.count);
    for (;;) {
      let time = Infinity;
      for (let i = 0; i < runs.length; ++i) if (next[i] < runs[i].count) time = Math.min(time, runs[i].time[next[i]]);
      if (time === Infinity) break;
      for (let i = 0; i < runs.length; ++i) if (runs[i].time[next[i]] === time) runs[i].moment[next[i]++] = times.length;
      times.push(time);
    }
    const end = Math.max(...runs.map((run) => run.end));
    if (end > times.at(-1)) times.push(end);
    this.times = Float64Array.from(times);
    this.positions = runningSum(this.times.map((time, i) => (i === 0 ? 0 : SCALES[name](time - times[i - 1]))));
    this.length = Math.max(this.positions.at(-1), 1);
  }

  ofEvent(run, event) { return this.positions[run.moment[event]]; }
  ofTime(time) { return interpolate(this.times, this.positions, time); }
  timeAt(position) { return interpolate(this.positions, this.times, position); }

  // The first event of the run at or after this position.
  eventFrom(run, position) { return countBelow(run.moment, countBelow(this.positions, position)); }
}

// The value of `ys` at `x` of the sorted `xs`, linear in between and constant outside.
function interpolate(xs, ys, x) {
  const i = countBelow(xs, x);
  if (i === 0) return ys[0];
  if (i === xs.length) return ys[i - 1];
  return ys[i - 1] + ((ys[i] - ys[i - 1]) * (x - xs[i - 1])) / (xs[i] - xs[i - 1]);
}
