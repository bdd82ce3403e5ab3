// The picture of service over time, alone and in a page.
/* global axe, viewer */
import assert from "node:assert/strict";
import fs from "node:fs";
import {test} from "node:test";
import {pathToFileURL} from "node:url";
import {cause, faultline, LAPTOP, newPage, open, require, root, scratch, view} from "./harness.js";

function scenario(name, text) {
  fs.writeFileSync(scratch(name), text);
  return scratch(name);
}

function compared(file, protocols, name) {
  faultline(["compare", file, "--seed", "1", "--protocols", protocols, "--view", scratch(name)]);
  return scratch(name);
}

const inRegions = (names, load) => `cluster { protocol: "raft" nodes: ${names.length} ${names.map((name) => `regions { name: "${name}" nodes: 1 }`).join(" ")} }
  ${load} faults { kind: "partition" at: "2s" lasts: "5s" targets: "zone:${names[0]}" params { key: "own_clients" value: "true" } }
  faults { kind: "clock_step" every: "20ms..40ms" lasts: "5ms" } run { duration: "10s" }`;
const spans = scenario("spans.txtpb", inRegions(["eu", "ap", "us"], "traces { generated { services: 4 } }"));
const quiet = view(["quiet"]), tabOf = (page) => page.evaluate(() => document.body.dataset.tab);

const PICTURES = {
  "five protocols": () => compared(spans, "raft,multi_paxos,zab,gossip,causal_broadcast", "five.svg"),
  "clients in seven regions with long names": () => compared(
      scenario("clients.txtpb", inRegions([..."abcdefg"].map((letter) => `${letter}${"w".repeat(30)}`), "workload { clients: 7 }")),
      "raft,raft:reads=follower:heartbeat=20ms:election_timeout=100ms..200ms,zab", "clients.svg"),
  "tiers that lose spans": () => view([`${root}/tests/testdata/tiers/outage_and_kill.txtpb`, "--as", "svg"]),
};
for (const [name, draw] of Object.entries(PICTURES)) {
  test(`the SVG of ${name} is well-formed, has GitHub's width, and no two of its texts overlap`, async (t) => {
    const page = await newPage(t), file = scratch("shown.svg");
    fs.copyFileSync(draw(), file);
    await page.goto(pathToFileURL(file).href);
    assert.equal(await page.locator("parsererror").count(), 0);
    const {width, height} = await page.locator(".card").boundingBox();
    assert.equal(Math.round(width), 830);
    const boxes = await page.$$eval("text", (all) => all.map((text) => ({...text.getBoundingClientRect().toJSON(), text: text.textContent})));
    assert.ok(boxes.some(({text}) => text.startsWith("Backlog")));
    for (const [i, a] of boxes.entries()) {
      assert.ok(a.left >= 0 && a.right <= width && a.top >= 0 && a.bottom <= height, a.text);
      const meets = (b) => a.left < b.right && b.left < a.right && a.top < b.bottom - 1 && b.top < a.bottom - 1;
      assert.deepEqual(boxes.slice(0, i).filter(meets).map(({text}) => text), [], a.text);
    }
  });
}

test("a run that holds opens on its service, and has the pipeline without any tier", async (t) => {
  const page = await open(t, quiet, "", LAPTOP), {y, height} = await page.locator("#service svg").boundingBox();
  assert.match(await page.innerText("#service h1"), /^holds nothing is violated/);
  assert.match(await page.textContent("#service svg"), /Delay until acknowledged[^]*Backlog/);
  assert.ok(y + height <= 768);
  assert.equal(await page.isVisible("#canvas"), false);
  await page.click("#service a:text-is('Pipeline')");
  await page.waitForSelector(".flow");
  assert.match(await page.innerText("#pipeline h1"), /^None of [\d,]+ spans lost$/);
  assert.doesNotMatch(await page.innerText("#pipeline"), /undefined|NaN|figures differ/);
  await page.click("#pipeline a:text-is('Events')");
  await page.waitForSelector("#canvas");
  await page.click("header a:text-is('Service')");
  await page.waitForSelector("#service svg");
  assert.equal(await page.isVisible("#pipeline"), false);
});

test("a violation and a link to an event open on the events", async (t) => {
  const lost = await open(t, view([cause("lost_span_gossip"), "--no-odds", "--no-twin"]));
  assert.equal(await tabOf(lost), "events");
  await lost.click("header a:text-is('Pipeline')");
  await lost.waitForSelector(".flow");
  assert.match(await lost.innerText("#pipeline h1"), /spans? lost .* at backend/);
  assert.equal(await (await open(t, quiet, "#event=7")).evaluate(() => viewer.event), 7);
});

test("the page of compare opens on the picture that its SVG has", async (t) => {
  const page = await open(t, compared(spans, "raft,gossip", "both.html")), alone = await newPage(t);
  await alone.setContent(fs.readFileSync(compared(spans, "raft,gossip", "both.svg"), "utf8"));
  assert.equal(await tabOf(page), "service");
  assert.equal(await page.innerHTML(".service"), await alone.innerHTML(".service"));
});

test("the picture follows the page's theme, and axe finds nothing wrong", async (t) => {
  const page = await open(t, quiet, "", {colorScheme: "dark"});
  await page.evaluate(require("axe-core").source);
  for (const paper of ["rgb(255, 255, 255)", "rgb(20, 23, 27)"]) {
    await page.click("#service button:text-is('Theme')");
    assert.equal(await page.$eval(".card", (card) => getComputedStyle(card).fill), paper);
    assert.deepEqual(await page.evaluate(async () => (await axe.run()).violations.map(({id, nodes}) => `${id}: ${nodes[0].html}`)), []);
  }
});
