// Long runs: the size of the file, the time to open it, and frames a second while it moves. It prints its figures.
import assert from "node:assert/strict";
import fs from "node:fs";
import {test} from "node:test";
import {nextFrame, open, press, view} from "./harness.js";

// A shared machine only ever makes a figure worse, so the best of a few tries counts.
const TRIES = 3;

// From the start of the navigation to the first drawing.
async function secondsToOpen(t, file, most) {
  let least = Infinity, page;
  for (let i = 0; i < TRIES && least >= most; ++i) {
    await page?.close();
    page = await open(t, file, "#events");
    await nextFrame(page);
    least = Math.min(least, await page.evaluate(() => performance.now() / 1000));
  }
  return [least, page];
}

// Pans back and forth through the middle of the run, with `events` events on the screen.
const framesPerSecond = (page, events) => page.evaluate(async (events) => {
  const {main, scale} = viewer, frames = 90, first = Math.max(Math.floor((main.count - events) / 2), 0);
  viewer.show(scale.ofEvent(main, first), scale.ofEvent(main, Math.min(first + events, main.count - 1)));
  const times = [];
  for (let i = 0; i <= frames + 5; ++i) {
    times.push(await new Promise(requestAnimationFrame));
    viewer.move(i < frames / 2 ? 0.005 : -0.005);
  }
  return (1000 * frames) / (times.at(-1) - times[5]);
}, events);

// Over every scale and zoom level, from labelled arrows to the whole run.
async function slowestFrameRate(page) {
  let slowest = {rate: Infinity};
  for (const key of "123") {
    await press(page, key);
    for (const events of [40, 150, 430, 5000, Infinity]) {
      let rate = 0;
      for (let i = 0; i < TRIES && rate < 59; ++i) rate = Math.max(rate, await framesPerSecond(page, events));
      if (rate < slowest.rate) slowest = {rate, key, events};
    }
  }
  return slowest;
}

// In so long a storm an exporter's queue overflows, which would end the flagship's run early.
const sized = (scenario, events) =>
  [scenario, "--set", "run.duration=2h", "--set", "expect.max_dropped=", "--set", `run.max_events=${events}`];

for (const scenario of ["consistency", "flagship"]) {
  test(`100,000 events of ${scenario}: under 15 MB, open in 2 s, 60 frames a second`, async (t) => {
    const file = view(sized(scenario, 100_000)), megabytes = fs.statSync(file).size / 1e6;
    const [seconds, page] = await secondsToOpen(t, file, 2), slowest = await slowestFrameRate(page);
    t.diagnostic(`${megabytes.toFixed(1)} MB, open in ${seconds.toFixed(2)} s, at least ${slowest.rate.toFixed(1)} frames a second`);
    assert.equal(await page.evaluate(() => viewer.main.count), 100_001);
    assert.ok(megabytes < 15 && seconds < 2);
    assert.ok(slowest.rate >= 59, JSON.stringify(slowest));
  });
}

test("1,000,000 events open in 10 s", async (t) => {
  const file = view(sized("consistency", 1_000_000)), [seconds, page] = await secondsToOpen(t, file, 10);
  t.diagnostic(`${(fs.statSync(file).size / 1e6).toFixed(1)} MB, open in ${seconds.toFixed(2)} s`);
  assert.equal(await page.evaluate(() => viewer.main.count), 1_000_001);
  assert.ok(seconds < 10);
});
