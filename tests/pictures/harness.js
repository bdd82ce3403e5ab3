// Helpers of the browser tests: the program, a scratch folder, and pages that are watched for errors and requests.
import assert from "node:assert/strict";
import {execFileSync} from "node:child_process";
import fs from "node:fs";
import {createRequire} from "node:module";
import os from "node:os";
import path from "node:path";
import {after} from "node:test";
import {fileURLToPath, pathToFileURL} from "node:url";

const here = path.dirname(fileURLToPath(import.meta.url));
export const root = path.join(here, "../..");
export const require = createRequire(path.join(root, "build/node/"));
export const cause = (name) => path.join(here, "causes", `${name}.seed`);
export const LAPTOP = {viewport: {width: 1366, height: 768}};
export const MARKUP_PROGRAM = "tests/pictures/markup_protocol";

const folder = fs.mkdtempSync(path.join(os.tmpdir(), "faultline-pictures-"));
export const scratch = (name) => path.join(folder, name);

// Returns the program's output. A violation does not count as a failure.
export function faultline(words, program = "faultline") {
  try {
    return execFileSync(path.join(process.env.FAULTLINE_BUILD, program), [...words, "--progress", "never"],
                        {cwd: folder, encoding: "utf8", maxBuffer: 1 << 28});
  } catch (error) {
    if (error.status === 1) return error.stdout;
    throw error;
  }
}

// Returns the path of the file that `faultline view` writes.
let views = 0;
export function view(words, program) {
  const file = scratch(`view-${++views}${words.includes("--as") ? "" : ".html"}`);
  faultline(["view", ...words, "-o", file], program);
  return file;
}

// A run of markup_protocol.cc, with lost messages and clients.
export function markupScenario() {
  const file = scratch("<img src=x onerror=window.ran=1>.txtpb");
  fs.writeFileSync(file, `cluster { protocol: "markup" nodes: 2 network { loss: "30%" } }
                          workload { clients: 2 think: "1ms..5ms" timeout: "30ms" } run { duration: "1s" }`);
  return file;
}

const browser = await require("playwright-core").chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: ["--disable-gpu", "--disable-quic", "--disable-background-networking", "--disable-component-update"],
});
after(async () => {
  await browser.close();
  fs.rmSync(folder, {recursive: true});
});

export async function newPage(t, options = {}) {
  const page = await browser.newPage({viewport: {width: 1400, height: 860}, ...options});
  t.after(() => page.close());
  return page;
}

// The test fails if the page reports an error or requests anything but its own file.
export async function open(t, file, address = "", options = {}) {
  const page = await newPage(t, options), url = pathToFileURL(file).href, complaints = [];
  page.on("pageerror", (error) => complaints.push(error.stack));
  page.on("console", (message) => complaints.push(message.text()));
  page.on("request", (request) => request.url().startsWith(url) || complaints.push(`requested ${request.url()}`));
  t.after(() => assert.deepEqual(complaints, []));
  await page.goto(url + address);
  await page.waitForFunction(() => window.tabs, null, {timeout: 60_000});
  return page;
}

export const nextFrame = (page) => page.evaluate(() => new Promise((done) => requestAnimationFrame(() => setTimeout(done))));

export async function press(page, ...keys) {
  for (const key of keys) await page.keyboard.press(key);
  await nextFrame(page);
}

// The run as the page holds it: each event's lines, and the numbers of delivered and lost packets.
export async function contentsOf(t, words, program) {
  const page = await open(t, view([...words, "--no-odds", "--no-twin"], program), "#events");
  return page.evaluate(() => ({
    lines: Array.from(viewer.main.time, (_, event) => viewer.main.linesOf(event)),
    delivered: viewer.main.packets.fate.filter((fate) => fate === Fate.delivered).length,
    lost: viewer.main.packets.fate.filter((fate) => fate > Fate.inFlight).length,
    faults: viewer.main.faults.length,
    violation: viewer.main.violation,
  }));
}
