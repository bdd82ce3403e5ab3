// Nothing that a protocol, a scenario or a recorded trace contains becomes markup.
import assert from "node:assert/strict";
import fs from "node:fs";
import path from "node:path";
import {test} from "node:test";
import {faultline, MARKUP_PROGRAM, markupScenario, newPage, open, press, root, scratch, view} from "./harness.js";

// Shows every event and every table, and checks that none of them injects markup.
async function assertNoMarkup(page, events) {
  await page.evaluate((events) => {
    window.foreign = [];
    const ours = /^(B|BUTTON|CANVAS|CODE|DEL|DETAILS|H2|INS|LI|OL|P|SPAN|SUMMARY|TABLE|TD|TH|TR)$/;
    new MutationObserver((changes) => {
      const added = changes.flatMap(({addedNodes}) => [...addedNodes]).filter((node) => node instanceof Element);
      foreign.push(...added.flatMap((node) => [node, ...node.querySelectorAll("*")]).filter((node) => !ours.test(node.tagName)));
    }).observe(document, {childList: true, subtree: true});
    for (let event = 0; event < Math.min(events, viewer.main.count); ++event) viewer.select(viewer.main, event);
  }, events);
  for (const summary of await page.locator("main summary").all()) await summary.click();
  await press(page, "t");
  assert.deepEqual(await page.evaluate(() => [window.ran, foreign.length, document.scripts.length, document.images.length]),
                   [undefined, 0, 2, 0]);
}

test("texts of a protocol stay text", async (t) => {
  const page = await open(t, view([markupScenario()], MARKUP_PROGRAM), "#search=<img src=x onerror=window.ran=1>");
  for (const part of ["#sentence", "#legend", "#steps", "#inspector table"]) {
    assert.match(await page.textContent(part), /<img src=x onerror=window.ran=1>/, part);
  }
  assert.match(await page.textContent("#about"), /<b>at most<\/b>/);
  assert.match(await page.textContent("#sentence"), /^<\/script>.*<!--<script>@DATA@&amp;/);
  assert.match(await page.textContent("#matches"), /^[1-9]/);
  await assertNoMarkup(page, 1000);
});

test("texts of a recorded trace stay text", async (t) => {
  const markup = "</script><img src=x onerror=window.ran=1>", file = scratch("markup.jsonl");
  const recorded = fs.readFileSync(path.join(root, "scenarios/data/sdk-shop-json/requests.jsonl"), "utf8");
  fs.writeFileSync(file, recorded.replace(/"(name|stringValue)":"/g, `$&${markup}`));
  const written = view(["flagship", "--traces", file]);
  assert.ok(!fs.readFileSync(written, "utf8").includes(markup));
  await assertNoMarkup(await open(t, written, "#events"), 300);
  const pipeline = await open(t, written, "#pipeline");
  for (const summary of await pipeline.locator("#pipeline summary").all()) await summary.click();
  assert.deepEqual(await pipeline.evaluate(() => [window.ran, document.scripts.length, document.images.length]), [undefined, 2, 0]);

  const run = ["quiet", "--traces", file, "--set", "traces.generated="];
  const asked = [...run, "--trace", faultline(["explain", ...run]).match(/--trace (\w+)/)[1]];
  const told = await open(t, view(asked));
  for (const part of ["#steps", "#trace"]) assert.ok((await told.textContent(part)).includes(markup), part);
  await assertNoMarkup(told, 10);
  const picture = await newPage(t);
  await picture.setContent(fs.readFileSync(view([...asked, "--as", "svg"]), "utf8"));
  assert.match(await picture.textContent("svg"), /<img src=x/);
  assert.deepEqual(await picture.evaluate(() => [window.ran, document.scripts.length, document.images.length]), [undefined, 0, 0]);
});
