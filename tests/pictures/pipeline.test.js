// The page of a run with tiers, as an operator reads it.
/* global axe, viewer */
import assert from "node:assert/strict";
import fs from "node:fs";
import path from "node:path";
import {test} from "node:test";
import {faultline, LAPTOP, open, press, require, root, scratch, view} from "./harness.js";

const OUTAGE = path.join(root, "tests/testdata/tiers/outage_and_kill.txtpb");
const restart = view(["gateway_restart", "--no-twin"]);
const grouped = (number) => Number(number).toLocaleString("en");
const textsOf = async (page, selector) => (await page.locator(selector).allInnerTexts()).map((text) => text.replace(/\s+/g, " "));
const textOf = async (page, selector) => (await textsOf(page, selector)).join(" | ");

function scenario(name, traces, faults = "") {
  fs.writeFileSync(scratch(name), `cluster { protocol: "raft" nodes: 1 } traces { ${traces} } ${faults} run { duration: "5s" settle: "20s" }`);
  return scratch(name);
}

test("the first screen says where, when and why spans were lost, with the totals of sweep", async (t) => {
  const [swept] = JSON.parse(faultline(["sweep", "gateway_restart", "--seeds", "1..1", "--vary", "gateway.nodes=4", "--format", "json"])).configurations;
  const [backend] = swept.destinations, lost = backend.lost.reduce((sum, {spans}) => sum + Number(spans), 0);
  const page = await open(t, restart, "#pipeline", LAPTOP), findings = await textOf(page, ".findings tr");
  assert.match(await textOf(page, "#pipeline h1"), new RegExp(`^${grouped(lost)} of ${grouped(swept.spans_emitted)} spans lost .* at balancer.* 2\\d\\.\\d s`));
  for (const {at, spans} of backend.lost) assert.match(findings, new RegExp(`\\| ${grouped(spans)} spans? lost Follow a trace ${at} `));
  assert.match(findings, /during shutdown of gateway\/0 They were still queued for a collector/);
  assert.match(findings, new RegExp(`\\| ${swept.traces.split} traces split`));
  const stored = grouped(backend.stored);
  assert.match(await textOf(page, ".flow li"),
               new RegExp(`^applications ×6 .* balancer ×2 .* sampled out ${grouped(backend.sampled_out)} .* in ${stored} stored ${stored}$`));
  for (const part of await page.locator(".flow, .findings, .row.faults, .row.lost").all()) {
    const {y, height} = await part.boundingBox();
    assert.ok(y + height <= 768, await part.innerText());
  }
  assert.doesNotMatch(await textOf(page, "#pipeline"), /\bn\d+\b|undefined|NaN|figures differ/);
});

test("a lost and a split trace can be followed, and the address keeps the choice", async (t) => {
  const page = await open(t, restart, "#pipeline", LAPTOP);
  await page.click(".findings tr:has-text('endpoint removed') a");
  await page.waitForSelector("#followed:focus");
  assert.match(await textOf(page, "#followed tr"), /lost .*service-\d \S+ s emitted .* balancer\/\d \S+ s received .*s endpoint removed/);
  assert.match(await textOf(page, "#followed .waterfall li:has(.missing)"), /service-\d op-\d .* missing: lost at balancer/);
  await page.click(".findings tr:has-text('split') a");
  await page.click("#followed:has-text('traces split') a:text-is('2')");
  await page.waitForSelector("#followed [aria-current=true]:text-is('2')");
  const followed = await textOf(page, "#followed");
  assert.ok(new Set(followed.match(/gateway\/\d(?= (kept|sampled) the trace)/g)).size > 1, followed);
  await page.reload();
  await page.waitForSelector("#followed:focus");
  assert.equal(await textOf(page, "#followed"), followed);
});

test("the events name nodes by tier, and leave the pipeline's keys and address alone", async (t) => {
  const page = await open(t, restart, "#pipeline", LAPTOP);
  await page.click("#pipeline a:has-text('atomic-decision')");
  await page.waitForSelector("#canvas");
  assert.deepEqual(await page.evaluate(() => [0, 3, 5, 11].map((lane) => viewer.main.lanes[lane].name)),
                   ["backend/0", "balancer/0", "gateway/0", "service-2"]);
  assert.match(await page.textContent("#sentence"), /gateway\/\d/);
  assert.doesNotMatch(await textOf(page, "main"), /\bn\d+\b/);
  await page.click("header a:text-is('Pipeline')");
  await page.waitForSelector(".flow");
  await press(page, "k", "?");
  await page.waitForTimeout(300);
  assert.deepEqual(await page.evaluate(() => [location.hash, viewer.event - viewer.main.violation.event]), ["#pipeline", 0]);
});

test("a run with a violation opens at its story", async (t) => {
  const page = await open(t, restart, "", LAPTOP);
  assert.match(await page.innerText("#steps"), /gateway\/\d decides to sample the trace out[^]*decides to keep the trace/);
});

test("the pointer reads out the plots", async (t) => {
  const file = scratch("outage.html");
  assert.match(faultline(["view", OUTAGE, "-o", file]), /\nlost +\d+ spans for backend at gateway: queue_full\n/);
  const page = await open(t, file, "#pipeline"), {x, y, width} = await page.locator(".axis .plot").boundingBox();
  const at = async (second) => {
    await page.mouse.move(x + (width * second) / 30, y + 5);
    return textOf(page, ".row");
  };
  assert.match(await at(8), /crash backend \| fault crash none .*gateway queue 100 % full at gateway\/0/);
  assert.match(await at(16), /crash none \| fault crash agent\/0 .*agent memory down/);
});

test("eight tiers without a loss fit a wide and a narrow window", async (t) => {
  const tiers = Array.from({length: 8}, (_, i) => `tiers { name: "collectors_of_tier_${i}" nodes: ${i === 4 ? 64 : 1} }`);
  const page = await open(t, view([scenario("eight.txtpb", `generated { services: 2 } ${tiers.join(" ")}`)]), "#pipeline");
  assert.match(await textOf(page, "#pipeline h1"), /^None of \d+ spans lost$/);
  assert.deepEqual([await page.locator(".flow li").count(), await page.locator(".findings").count()], [10, 0]);
  for (const width of [1366, 920, 380]) {
    await page.setViewportSize({width, height: 768});
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `at ${width} pixels`);
  }
});

test("names from files stay text", async (t) => {
  const markup = "</script><img src=x onerror=window.ran=1>$&", file = scratch("names.jsonl");
  const recorded = fs.readFileSync(path.join(root, "scenarios/data/sdk-shop-json/requests.jsonl"), "utf8");
  fs.writeFileSync(file, recorded.replace(/"stringValue":"/g, (key) => key + markup));
  const rejecting = scenario("<img src=x onerror=window.ran=1>.txtpb", `source: "names.jsonl" tiers { name: "agent" max_span_size: 1 }`);
  const page = await open(t, view([rejecting, "--no-twin", "--no-odds"]), "#pipeline");
  await page.click("#pipeline summary");
  for (const part of [".plots", "#followed", "#pipeline details table"]) assert.ok((await page.textContent(part)).includes(markup), part);
  await page.click("#pipeline a:text-is('Events')");
  await page.waitForSelector("#canvas");
  assert.ok((await page.textContent("#steps")).includes(markup));
  assert.deepEqual(await page.evaluate(() => [window.ran, document.scripts.length, document.images.length]), [undefined, 2, 0]);
});

test("axe finds nothing wrong in either theme", async (t) => {
  const page = await open(t, restart, "#pipeline");
  await page.evaluate(require("axe-core").source);
  for (const theme of ["dark", "light"]) {
    await page.click("#pipeline button:text-is('Theme')");
    assert.equal(await page.getAttribute("html", "data-theme"), theme);
    assert.deepEqual(await page.evaluate(async () => (await axe.run()).violations.map(({id, nodes}) => `${id}: ${nodes[0].html}`)), []);
  }
});
