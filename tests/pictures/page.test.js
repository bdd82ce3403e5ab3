// The page as a reader uses it: opened from disk, with keys, the pointer, a search and a link.
import assert from "node:assert/strict";
import fs from "node:fs";
import {test} from "node:test";
import {cause, faultline, LAPTOP, newPage, nextFrame, open, press, require, root, scratch, view} from "./harness.js";

const votes = view([cause("raft_votes")]), stale = view([cause("raft_stale_read")]), flagship = view(["flagship"]);
const explained = (name) => JSON.parse(faultline(["explain", cause(name), "--no-odds", "--format", "json"]));
const selected = (page) => page.evaluate(() => viewer.event);
const xOf = (page, event) => page.evaluate((event) => viewer.diagram.frame.xOfEvent(viewer.main, event), event);
const pixels = (page) => page.evaluate(() => document.getElementById("canvas").toDataURL());

// The story and the verdict's sentence as `explain` prints them, without the asterisks around decisive values.
// The page has these words too, whereas the JSON also keeps the middle of a long list.
function printed(name) {
  const text = faultline(["explain", cause(name), "--no-odds"]);
  const lines = [...text.matchAll(/^ +\d+ +\d+\.\d+s [ *] (.*)$/gm)].map(([, line]) => line.replace(/\*([^ *]+)\*/g, "$1"));
  return {lines, sentence: text.match(/^VIOLATED .*\n {2}(.*)$/m)[1]};
}

for (const name of fs.readdirSync(cause("").replace(/\.seed$/, "")).map((file) => file.replace(/\.seed$/, ""))) {
  test(`${name} opens at the story that explain tells, and its first screen shows all of it`, async (t) => {
    const told = explained(name), words = printed(name), page = await open(t, view([cause(name)]), "", LAPTOP);
    assert.equal(await page.textContent("#verdict"), told.monitor);
    assert.equal(await page.textContent("#sentence"), words.sentence);
    assert.equal(await selected(page), Number(told.event));
    assert.ok((await xOf(page, Number(told.event))) < (await page.locator("#canvas").boundingBox()).width);
    const lines = await page.locator("#steps .lines > *").allTextContents();
    assert.equal(lines.pop(), `✕ ${words.sentence}`);
    // The text of a long message goes on in further rows.
    assert.deepEqual(lines.map((line, i) => (line.includes("{") ? line.slice(0, words.lines[i].length) : line)), words.lines);
    lines.forEach((line, i) => assert.ok(!line.includes("{") || line.includes(" … ") || line === told.story[i].text, line));
    assert.equal(lines.length, told.story.length);
    const [steps, story] = [await page.locator("#steps").boundingBox(), await page.locator("#story").boundingBox()];
    assert.ok(steps.y >= story.y && steps.y + steps.height <= 768);
    const pastOf = () => viewer.main.inPast.slice(1).reduce((sum, one) => sum + one);
    if (await page.evaluate(() => viewer.main.located)) assert.equal(await page.evaluate(pastOf), Number(told.past));
  });

  test(`${name} as SVG fits a laptop's screen, and no two of its texts overlap`, async (t) => {
    const page = await newPage(t, LAPTOP);
    await page.setContent(fs.readFileSync(view([cause(name), "--as", "svg"]), "utf8"));
    const {x, y, width, height} = await page.locator("svg").boundingBox();
    assert.ok(width <= 1366 && height <= 768);
    const boxes = await page.$$eval("text", (all) => all.map((text) => ({
      ...text.getBoundingClientRect().toJSON(), text: text.textContent, slants: text.parentElement.tagName === "g"})));
    for (const [i, a] of boxes.entries()) {
      assert.ok(a.left >= x && a.right <= x + width && a.top >= y && a.bottom <= y + height, a.text);
      const meets = (b) => a.left < b.right && b.left < a.right && a.top < b.bottom - 1 && b.top < a.bottom - 1;
      assert.deepEqual(boxes.slice(0, i).filter((b) => meets(b) && !(a.slants && b.slants)).map(({text}) => text), [], a.text);
    }
  });
}

test("a large cluster opens on its whole story, and folds the nodes that are not in it", async (t) => {
  const page = await open(t, view([`${root}/tests/testdata/field/many-collectors.txtpb`]), "", LAPTOP);
  const rows = () => page.evaluate(() => viewer.diagram.panels[0].rows.length);
  assert.ok((await rows()) < 12);
  const {width} = await page.locator("#canvas").boundingBox();
  for (const event of await page.evaluate(() => [...viewer.main.steps])) {
    const x = await xOf(page, event);
    assert.ok(x > 0 && x < width, `event ${event} is at ${x}`);
  }
  await press(page, "f");
  assert.ok((await rows()) > 100);
  await press(page, "f");
  assert.ok((await rows()) < 12);
  const folded = await page.evaluate(() => [...viewer.main.folded][0]);
  await page.evaluate((lane) => viewer.select(viewer.main, viewer.main.lanes[lane].events[3], lane), folded);
  assert.ok(await page.evaluate((lane) => viewer.diagram.panels[0].rows.some((row) => row.lane === lane), folded));
});

test("a trace is a waterfall, which marks missing spans and skewed starts", async (t) => {
  const lost = await open(t, view([cause("lost_span_tier")]), "", LAPTOP);
  assert.match(await lost.textContent("#trace li.subject:has(.bar.missing)"), /service-0 op-0 [0-9a-f]{16}.*missing: lost in a restart of gateway\/0/);
  const trace = faultline(["explain", "flagship"]).match(/--trace (\w+)/)[1];
  const page = await open(t, view(["flagship", "--trace", trace]), "", LAPTOP);
  assert.match(await page.textContent("#story-title"), new RegExp(trace));
  assert.equal(await page.locator("#trace .missing").count(), 0);
  const early = page.locator("#trace li:has(.early)").first();
  assert.match(await early.textContent(), /starts .* before its parent/);
  const [root, stripe] = [await page.locator("#trace .bar").first().boundingBox(), await early.locator(".early").boundingBox()];
  assert.ok(Math.abs(stripe.x + stripe.width - root.x) < 1);
});

test("j and k walk the story, and stop at its ends", async (t) => {
  const steps = [...new Set(explained("raft_stale_read").story.map(({event}) => Number(event)))], page = await open(t, stale);
  for (const event of steps.toReversed()) {
    assert.equal(await selected(page), event);
    assert.match(await page.textContent('#steps [aria-current="true"]'), new RegExp(`^${event}0\\.`));
    const x = await xOf(page, event);
    assert.ok(x > 84 && x < 700, `event ${event} is on the screen`);
    await press(page, "k");
  }
  assert.equal(await selected(page), steps[0]);
  await press(page, "j", "j");
  assert.equal(await selected(page), steps[2]);
  await press(page, "v", "j");
  assert.equal(await selected(page), steps.at(-1));
});

test("comma and full stop walk the events of one node, J and K change the node", async (t) => {
  const page = await open(t, votes), visited = [];
  for (const key of ",,,,.") {
    await press(page, key);
    visited.push(await selected(page));
    assert.match(await page.textContent("#inspector h2"), /n1, /);
  }
  assert.deepEqual(visited, [9, 6, 5, 4, 5]);
  await press(page, "K");
  assert.match(await page.textContent("#inspector h2"), /n0, pre-candidate, after event 3/);
});

test("a click shows the node's state with what changed", async (t) => {
  const page = await open(t, votes), box = await page.locator("#canvas").boundingBox();
  const y = await page.evaluate(() => viewer.diagram.panels[0].rowOf[1].y);
  await page.mouse.click(box.x + (await xOf(page, 5)) + 3, box.y + y);
  assert.match(await page.textContent("#inspector h2"), /n1, candidate, after event 5/);
  const changed = await page.locator("#inspector tr.changed").allInnerTexts();
  assert.ok(changed.includes("term\tt0 → t1") && changed.includes("voted_for\t- → n1"), changed.join("; "));
  assert.match(await page.textContent("#inspector table"), /commit/);
  await page.click("#inspector button:has-text('event 3')");  // which sent the message
  assert.equal(await selected(page), 3);
});

test("the node's state stacks its columns in a narrow window, and no value is squeezed", async (t) => {
  const page = await open(t, view([cause("lost_span_gossip"), "--no-odds", "--no-twin"]));
  for (const [width, stacks] of [[1400, false], [1100, false], [800, true], [380, true]]) {
    await page.setViewportSize({width, height: 768});
    const rows = await page.$$eval("#inspector tr:has(td)", (all) => all.map((row) => [...row.cells].map((cell) => cell.getBoundingClientRect().toJSON())));
    assert.ok(rows.length > 0);
    for (const [name, value] of rows) {
      assert.equal(value.top >= name.bottom, stacks, `at ${width} pixels`);
      assert.ok(value.width >= 240 && value.right <= width, `at ${width} pixels`);
    }
  }
});

test("dragging moves the diagram, and the wheel zooms around the pointer", async (t) => {
  const page = await open(t, flagship, "#event=3000&scale=steps"), before = await xOf(page, 3000);
  await page.mouse.move(700, 300);
  await page.mouse.down();
  await page.mouse.move(500, 300, {steps: 4});
  await page.mouse.up();
  await nextFrame(page);
  assert.equal(Math.round(before - (await xOf(page, 3000))), 200);
  assert.equal(await selected(page), 3000);
  const under = () => page.evaluate(() => [viewer.diagram.frame.positionAt(500), viewer.to - viewer.from]);
  const [position, width] = await under();
  await page.mouse.wheel(0, -300);
  await page.waitForFunction((width) => viewer.diagram.frame.width / viewer.diagram.frame.zoom < width * 0.9, width);
  assert.ok(Math.abs((await under())[0] - position) < 0.01);
});

test("search finds events by their lines, their changes and their lost messages", async (t) => {
  const page = await open(t, votes);
  await press(page, "/");
  await page.keyboard.type("votecast N1 t1");
  await press(page, "Enter");
  assert.equal(await page.textContent("#matches"), "1 of 3");
  assert.equal(await selected(page), 5);
  await press(page, "Escape", "n", "n", "N");
  assert.equal(await selected(page), 7);
  await page.fill("#query", "Candidate{ timer");
  await page.waitForSelector("#matches:text-is('2 events')");
  await page.fill("#query", ".*");
  await page.waitForSelector("#matches:text-is('0 events')");
  const partitioned = await open(t, stale, "#search=cut+by+a+partition");
  assert.match(await partitioned.textContent("#matches"), /^[1-9]/);
});

test("the three scales are true time, even steps, and the logarithm of the gaps", async (t) => {
  const page = await open(t, votes), time = await page.evaluate(() => [...viewer.main.time]);
  const ratio = async () => ((await xOf(page, 5)) - (await xOf(page, 4))) / ((await xOf(page, 6)) - (await xOf(page, 5)));
  const [long, short] = [time[5] - time[4], time[6] - time[5]], log = (gap) => 1 + Math.log10(1 + gap / 1000);
  const drawings = new Set();
  for (const [key, name, wanted] of [["1", "time", long / short], ["2", "steps", 1], ["3", "log", log(long) / log(short)]]) {
    await press(page, key);
    assert.ok(Math.abs((await ratio()) / wanted - 1) < 1e-6, name);
    assert.equal(await page.getAttribute(`#scale-${name}`, "aria-pressed"), "true");
    drawings.add(await pixels(page));
  }
  assert.equal(drawings.size, 3);
});

test("below a pixel events become summaries, and the page has few elements", async (t) => {
  const page = await open(t, flagship, "#events"), summarised = () => page.evaluate(() => viewer.diagram.frame.summarised);
  assert.equal(await summarised(), true);
  assert.ok((await page.locator("*").count()) < 3000);
  await press(page, ..."++++++++");
  assert.equal(await summarised(), false);
});

test("100,000 events take under 15 MB, and the last has its node's fields", async (t) => {
  const file = view(["consistency", "--set", "run.duration=2h", "--set", "run.max_events=100000"]);
  assert.ok(fs.statSync(file).size < 15e6);
  const page = await open(t, file, "#events");
  assert.equal(await page.evaluate(() => viewer.main.count), 100_001);
  await page.evaluate(() => viewer.select(viewer.main, viewer.main.lanes[0].events[5]));
  assert.match(await page.textContent("#inspector"), /fields from event 50,000 on/);
  await page.evaluate(() => viewer.select(viewer.main, viewer.main.lanes[0].events.at(-1)));
  assert.match(await page.textContent("#inspector table"), /voted_for/);
});

test("the URL stores the position", async (t) => {
  const page = await open(t, stale);
  await press(page, ..."3tkkkk+l");
  await page.fill("#query", "Heartbeat");
  await page.waitForURL(/search=Heartbeat/);
  const place = () => [viewer.event, viewer.lane, viewer.scale.name, viewer.runs.length, viewer.query,
                       viewer.from.toFixed(2), viewer.to.toFixed(2)];
  const other = await open(t, stale, new URL(page.url()).hash);
  assert.deepEqual(await other.evaluate(place), await page.evaluate(place));
  await other.evaluate(() => (location.hash = "#event=7"));
  await other.waitForFunction(() => viewer.event === 7 && viewer.runs.length === 1);
});

test("an invalid URL fragment opens at the violation", async (t) => {
  for (const address of ["#event=99999&run=7&scale=constructor&from=x&to=Infinity&node=<b>", "#event=-1&from=9&to=1", "#%"]) {
    assert.equal(await selected(await open(t, votes, address)), 10);
  }
});

test("the twin is aligned with the run until they diverge", async (t) => {
  const page = await open(t, votes);
  await press(page, "t");
  const twin = await page.evaluate(() => {
    const [run, twin] = viewer.runs, {frame} = viewer.diagram;
    return {name: twin.name, faults: twin.faults.length, parts: twin.parting.event, first: run.linesOf(twin.parting.event)[0],
            aligned: [1, 2, 3, 4, 5, 6].map((event) => frame.xOfEvent(run, event) === frame.xOfEvent(twin, event))};
  });
  assert.deepEqual(twin, {name: "twin, without crash n1 at 0.243000s", faults: 0, parts: 6,
                          first: "fault crash begins [n1]", aligned: [true, true, true, true, true, false]});
  await press(page, "J");
  assert.match(await page.textContent("#inspector h2"), /^twin/);
  await press(page, "t");
  assert.equal(await selected(page), 10);
});

test("the odds say when the violation became likely and when inevitable", async (t) => {
  const page = await open(t, votes);
  await page.click("summary:has-text('Odds')");
  const rows = page.locator("details[open] tr:has(td)");
  await rows.first().waitFor();
  const cells = (await rows.allInnerTexts()).map((row) => row.split("\t"));
  assert.equal(cells.length, 10);
  assert.ok(Number(cells[0][1]) < 50);
  assert.ok(Number(cells.find((row) => row[2].includes("likely"))[1]) >= 50);
  assert.equal(cells.find((row) => row[2].includes("inevitable"))[1], "100");
});

test("a stale read shows the operations that prove it", async (t) => {
  const page = await open(t, stale), bars = page.locator("#proof .bars button");
  assert.match((await bars.allInnerTexts()).join("|"), /^write k1 \d+\|read k1 gave null$/);
  const [write, read] = [await bars.first().boundingBox(), await bars.last().boundingBox()];
  assert.ok(write.x + write.width < read.x && write.y < read.y);
  await bars.first().click();
  assert.match(await page.textContent("#inspector"), / asks n/);
});

test("compare and --margin draw their runs on one axis, with latency and availability", async (t) => {
  faultline(["compare", "consistency", "--protocols", "raft,zab", "--seed", "1", "--view", scratch("compare.html")]);
  const compared = await open(t, scratch("compare.html"), "#events");
  const panels = await compared.evaluate(() => viewer.diagram.panels.map(({run, latency}) => ({
    name: run.name, plotted: Boolean(latency), faults: run.faults.map(({text, begin}) => `${text} ${run.time[begin]}`)})));
  assert.deepEqual(panels.map(({name, plotted}) => [name, plotted]), [["raft", true], ["zab", true]]);
  assert.ok(panels[0].faults.length > 0);
  assert.deepEqual(panels[0].faults, panels[1].faults);

  faultline(["run", "paused_holder:no_fence", "--margin", "faults[0].lasts=1s..3s", "--view", scratch("margin.html")]);
  const margin = await open(t, scratch("margin.html"));
  assert.deepEqual(await margin.evaluate(() => viewer.runs.map((run) => Boolean(run.violation))), [true, false]);
});

test("the Tab key reaches every control, and a selection is announced", async (t) => {
  const page = await open(t, stale), reached = new Set();
  for (let i = 0; i < 60; ++i) {
    await page.keyboard.press("Tab");
    reached.add(await page.evaluate(() => document.activeElement.id || document.activeElement.textContent));
  }
  const controls = await page.$$eval("nav button, nav input, #diagram, summary", (all) => all.map((one) => one.id || one.textContent));
  assert.deepEqual(controls.filter((control) => !reached.has(control)), []);
  await page.focus("#diagram");
  await press(page, "v", "k");
  assert.match(await page.textContent("[role=status]#spoken"), /n0, leader, after event \d+.*hears from c/);
  await press(page, "?");
  assert.match(await page.textContent("dialog[open]"), /next step of the story/);
});

for (const colorScheme of ["light", "dark"]) {
  test(`axe finds nothing wrong in the ${colorScheme} theme`, async (t) => {
    const page = await open(t, stale, "", {colorScheme}), before = await pixels(page);
    assert.equal(await page.getAttribute("html", "data-theme"), colorScheme);
    for (const summary of await page.locator("summary").all()) await summary.click();
    await page.evaluate(require("axe-core").source);
    const found = await page.evaluate(async () => (await axe.run()).violations.map(({id, nodes}) => `${id}: ${nodes[0].html}`));
    assert.deepEqual(found, []);
    await page.click("#theme");
    await nextFrame(page);
    assert.notEqual(await pixels(page), before);
  });
}
