// Jaeger's own UI opens the export. The test starts a server on loopback, which only serves that UI.
import assert from "node:assert/strict";
import {spawn} from "node:child_process";
import {once} from "node:events";
import fs from "node:fs";
import net from "node:net";
import path from "node:path";
import {test} from "node:test";
import {setTimeout as sleep} from "node:timers/promises";
import {cause, contentsOf, newPage, root, scratch, view} from "./harness.js";

async function freeAddress() {
  const server = net.createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = `127.0.0.1:${server.address().port}`;
  await once(server.close(), "close");
  return address;
}

// Returns the UI's origin. The server listens only on loopback.
async function startJaeger(t) {
  const [ui, collector] = [await freeAddress(), await freeAddress()];
  const others = ["admin.http.", "query.grpc-server.", "collector.http-server.", "http-server.",
                  ...["jaeger-binary", "jaeger-compact", "zipkin-compact"].map((name) => `processor.${name}.server-`)];
  const server = spawn(path.join(root, "build/jaeger/bin/jaeger-all-in-one"),
                       [`--query.http-server.host-port=${ui}`, `--collector.grpc-server.host-port=${collector}`,
                        `--reporter.grpc.host-port=${collector}`, ...others.map((name) => `--${name}host-port=127.0.0.1:0`)],
                       {stdio: "ignore", env: {JAEGER_DISABLED: "true"}});
  t.after(() => server.kill("SIGKILL"));
  for (let tries = 0; tries < 200 && server.exitCode === null; ++tries, await sleep(100)) {
    if (await fetch(`http://${ui}`).then(({ok}) => ok, () => false)) return `http://${ui}`;
  }
  assert.fail("Jaeger did not start");
}

test("Jaeger's UI shows every span of the export, and the violation", async (t) => {
  const words = [cause("raft_votes")], run = await contentsOf(t, words), origin = await startJaeger(t);
  fs.copyFileSync(view([...words, "--as", "jaeger"]), scratch("run.json"));
  const page = await newPage(t);
  await page.route((url) => url.origin !== origin, (route) => route.abort());
  await page.goto(`${origin}/search`);
  await page.getByText("JSON File").click();
  await page.setInputFiles("input[type=file]", scratch("run.json"));
  const spans = run.lines.length + run.lost + run.faults + 2;
  await page.getByText(`${spans} Spans`).click();
  await page.locator(".span-name").first().waitFor();
  const names = (await page.locator(".span-name").allInnerTexts()).map((name) => name.replace(/\s+/g, " ").trim());
  assert.equal(names.length, spans);
  assert.ok(names.some((name) => /^n1 ?RequestVote$/.test(name)), names.join("|"));
  await page.locator(".span-name", {hasText: "VIOLATED vote-once"}).click();
  await page.getByText("Warnings").click();
  await page.getByText(run.violation.sentence).waitFor();
});
