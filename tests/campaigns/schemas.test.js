// The files for Kubernetes and GitHub must be valid by those engines' schemas. Their commands are then run on this
// machine, with the substitutions that each engine documents.
import assert from "node:assert/strict";
import {execFileSync, spawnSync} from "node:child_process";
import fs from "node:fs";
import {createRequire, register} from "node:module";
import os from "node:os";
import path from "node:path";
import {after, test} from "node:test";

const modules = new URL("../../build/schemas/node_modules/", import.meta.url);
const require = createRequire(modules);
const yaml = require("yaml");
const {validate: validateJob} = require("./kubernetes-models/_schemas/IoK8sApiBatchV1Job.js");

// GitHub's parser imports its schema without the attribute that Node.js requires for JSON.
register("data:text/javascript," + encodeURIComponent(`export const load = (url, context, next) =>
    next(url, url.endsWith(".json") ? {...context, importAttributes: {type: "json"}} : context);`));
const github = await import(new URL("@actions/workflow-parser/dist/index.js", modules));

const folder = fs.mkdtempSync(path.join(os.tmpdir(), "faultline-campaigns-"));
after(() => fs.rmSync(folder, {recursive: true}));

const HOSTILE = "a: 'b' \"c\" #d $(HOME) $$ ${{ secrets.X }} `e` \\n é @NAME@.txtpb";
fs.writeFileSync(path.join(folder, HOSTILE), 'cluster { protocol: "raft" } run { duration: "2s" }');

const campaign = (...words) => execFileSync(process.env.FAULTLINE, ["campaign", ...words], {cwd: folder, encoding: "utf8"});
const small = [HOSTILE, "--runs", "4", "--shards", "2", "--program", process.env.FAULTLINE];
const manifest = campaign("kubernetes", ...small, "--image", "1.5", "--claim", "true", "--name", "123");
const workflow = campaign("github", ...small, "--image", "debian:12", "--setup", "echo 'a: b' # c", "--folder", "out/x",
                          "--sightings", "seen.txtpb");

function shell(line, env = {}) {
  const result = spawnSync("/bin/sh", ["-c", line], {cwd: folder, encoding: "utf8", env: {...process.env, ...env}});
  assert.equal(result.status, 0, result.stdout + result.stderr);
  return result.stdout;
}

// The schema allows unknown fields, and a cluster rejects them. A field is unknown if the validator never reads it.
function problemsOfJob(job) {
  const unread = new Set();
  const watched = (value, where) => {
    if (typeof value !== "object" || value === null) return value;
    const copy = Array.isArray(value) ? [] : {};
    for (const [key, inner] of Object.entries(value)) {
      unread.add(`${where}/${key}`);
      copy[key] = watched(inner, `${where}/${key}`);
    }
    return new Proxy(copy, {get: (target, key) => (unread.delete(`${where}/${String(key)}`), target[key])});
  };
  const errors = validateJob(watched(job, "")) ? [] : validateJob.errors;
  return [...errors.map((error) => `${error.instancePath}: ${error.keyword}`), ...[...unread].map((at) => `${at}: unknown`)];
}

// Kubernetes reads YAML 1.1, in which more words are booleans.
function jobsOf(text) {
  const documents = yaml.parseAllDocuments(text, {version: "1.1"});
  assert.deepEqual(documents.flatMap((document) => document.errors), []);
  return documents.map((document) => document.toJS());
}

async function problemsOfWorkflow(content) {
  const {context, value} = github.parseWorkflow({name: "campaign.yml", content}, new github.NoOperationTraceWriter());
  if (value) await github.convertWorkflowTemplate(context, value);
  return context.errors.getErrors().map((error) => error.message);
}

test("both Kubernetes Jobs are valid", () => {
  assert.deepEqual(jobsOf(manifest).map(problemsOfJob), [[], []]);
});

test("the check of a Job rejects a wrong value, a wrong type and an unknown field", () => {
  const problems = (from, to) => problemsOfJob(jobsOf(manifest.replace(from, to))[0]).join();
  assert.match(problems("FailIndex", "FailShard"), /action: enum/);
  assert.match(problems("status: 'True'", "status: True"), /status: type/);
  assert.match(problems("backoffLimitPerIndex", "backoffLimitPerShard"), /backoffLimitPerShard: unknown/);
});

test("the commands of the Jobs run the campaign", () => {
  const [fuzz, merge] = jobsOf(manifest).map((job) => job.spec.template.spec.containers[0].command[2]
      .replace(/\$\$|\$\(\w+\)/g, (found) => found === "$$" ? "$" : "expanded").replaceAll("/corpora/", "volume/"));
  for (const index of ["0", "1"]) shell(fuzz, {JOB_COMPLETION_INDEX: index});
  assert.match(shell(merge), /^fuzz +4 runs/);
});

test("the workflows for GitHub are valid", async () => {
  assert.deepEqual(await problemsOfWorkflow(workflow), []);
  assert.deepEqual(await problemsOfWorkflow(campaign("github", "--shards", "256", "--setup", "make")), []);
  for (const path of ["docs/examples/github-workflow.yml", ".github/workflows/release.yml"]) {
    const shipped = fs.readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
    assert.deepEqual(await problemsOfWorkflow(shipped), []);
  }
});

test("the example downloads a release with the right checksum, and leaves the build to later steps otherwise", () => {
  const shipped = fs.readFileSync(new URL("../../docs/examples/github-workflow.yml", import.meta.url), "utf8");
  const {run} = yaml.parse(shipped).jobs.hunt.steps.find((step) => step.env?.RELEASE);
  const download = () => shell(`rm -rf .faultline-packages; sh -e -c "$STEP" >/dev/null; echo $? $(ls .faultline-packages/*.deb)`,
                               {STEP: run, RELEASE: `file://${folder}/release`});
  assert.equal(download(), "0\n");
  const name = `faultline_9.9.9_${shell("dpkg --print-architecture").trim()}.deb`;
  shell(`mkdir release && cd release && echo a >${name} && echo b >faultline.tar.gz && sha256sum f* >SHA256SUMS`);
  assert.equal(download(), `0 .faultline-packages/${name}\n`);
  shell(`echo changed >release/${name}`);
  assert.match(download(), /^1 /);
});

test("the example keeps its packages only until the branch moves", () => {
  const shipped = fs.readFileSync(new URL("../../docs/examples/github-workflow.yml", import.meta.url), "utf8");
  const {steps} = yaml.parse(shipped).jobs.hunt;
  assert.match(steps.find((step) => step.id === "packages").with.key, /steps\.commit\.outputs\.id/);
  const environment = {STEP: steps.find((step) => step.id === "commit").run, SOURCE: "source", FAULTLINE: "main"};
  shell("git init -q -b main source");
  for (const message of ["first", "second"]) {
    shell(`git -C source -c user.name=test -c user.email=test@localhost commit -q --allow-empty -m ${message}`);
    assert.equal(shell(`rm -f output; GITHUB_OUTPUT=output sh -e -c "$STEP"; cat output`, environment),
                 `id=${shell("git -C source rev-parse HEAD")}`);
  }
});

const example = fs.readFileSync(new URL("../../docs/examples/github-workflow.yml", import.meta.url), "utf8");
const exampleSteps = yaml.parse(example).jobs.hunt.steps;

test("the example needs no variable and no secret, which a pull request from a fork lacks", () => {
  assert.doesNotMatch(example, /\b(vars|secrets)\.\w/);
  assert.ok("FAULTLINE_REPOSITORY" in yaml.parse(example).env);
});

test("the example's build of faultline and its cache leave the project's folders alone", () => {
  const written = exampleSteps.filter((step) => /actions\/(cache|checkout)/.test(step.uses)).flatMap((step) => step.with?.path ?? []);
  assert.deepEqual(written, [".faultline-packages", ".faultline-source", ".faultline-packages"]);
  shell(`mkdir -p project/packages project/faultline project/.faultline-source/tools && cd project/.faultline-source &&
         echo 'cd .faultline-source; mkdir -p build/packages; : >build/packages/a.deb' >tools/package && chmod +x tools/package`);
  const [download, build] = exampleSteps.filter((step) => step.env?.RELEASE || step.run?.includes("tools/package"));
  assert.equal(shell(`cd project && sh -e -c "$DOWNLOAD" && sh -e -c "$BUILD" && find packages faultline .faultline-packages`,
                     {DOWNLOAD: download.run, BUILD: build.run, RELEASE: `file://${folder}/none`}),
               "packages\nfaultline\n.faultline-packages\n.faultline-packages/a.deb\n");
});

test("the example saves its packages before a bug can fail the job, and uploads undecided runs too", () => {
  const saves = exampleSteps.findIndex((step) => step.uses?.startsWith("actions/cache/save@"));
  assert.ok(saves >= 0 && saves < exampleSteps.findIndex((step) => step.run?.includes("$PROGRAM")));
  const uploaded = exampleSteps.at(-1).with.path.split("\n");
  assert.ok(uploaded.includes("found/violations") && uploaded.includes("found/undecided"));
});

test("all workflows use one version of each action", () => {
  const release = fs.readFileSync(new URL("../../.github/workflows/release.yml", import.meta.url), "utf8");
  const uses = new Set([example, release, workflow].join().match(/actions\/[a-z/-]+@v\d+/g));
  assert.equal(new Set([...uses].map((use) => use.split("@")[0])).size, uses.size, [...uses].join());
});

test("the check of a workflow rejects an unknown key, an unknown job and a bad expression", async () => {
  const problems = async (from, to) => (await problemsOfWorkflow(workflow.replace(from, to))).join();
  assert.match(await problems("fail-fast", "fail-quickly"), /fail-quickly/);
  assert.match(await problems("needs: shard", "needs: shards"), /shards/);
  assert.match(await problems("cancelled()", "canceled()"), /canceled/);
});

test("the steps of the workflow run the campaign", () => {
  const {shard, merge} = yaml.parse(workflow).jobs;
  const commands = (job) => job.steps.flatMap((step) => step.run ?? []);
  assert.doesNotMatch([...commands(shard), ...commands(merge)].join(), /\$\{\{/);
  assert.equal(shell(commands(shard)[0]), "a: b\n");
  for (const index of shard.strategy.matrix.shard) shell(commands(shard)[1], {SHARD: index, GITHUB_RUN_NUMBER: 7});
  assert.match(shell(commands(merge)[1]), /^fuzz +4 runs/);
});

// An artifact holds the paths from its first wildcard on. A download adds a folder only for one of several artifacts.
test("the merge finds the shards in their artifacts, also a single one", () => {
  for (const shards of [1, 2]) {
    const {shard, merge} = yaml.parse(campaign("github", "--shards", String(shards), "--image", "x")).jobs;
    const inputs = (job) => job.steps.find((step) => step.uses?.includes("load-artifact")).with;
    const uploaded = inputs(shard).path.replace("${{ matrix.shard }}", "0"), download = inputs(merge);
    const matched = shell(`mkdir -p campaign/shard-0 campaign/shard-10 && echo ${uploaded}`).trim();
    const inArtifact = path.relative(uploaded.replace(/[^/]*\*.*/, ""), matched);
    const added = shards === 1 || download["merge-multiple"] ? "" : "shard-0";
    assert.equal(path.join(download.path, added, inArtifact), "campaign/shard-0");
  }
});
