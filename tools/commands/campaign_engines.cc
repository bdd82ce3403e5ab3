#include "tools/commands/campaign_engines.h"

#include <string_view>
#include <utility>

#include "absl/strings/str_replace.h"
#include "tools/support/shell_words.h"

namespace tools::engines {
namespace {

constexpr std::string_view kSlurm = R"sh(#!/bin/sh
# Submits @SHARDS@ shards and their merge. Every node must see the program and the current folder.
# After a failure, run this script again: an interrupted shard resumes, and a finished one starts over.
set -eu
mkdir -p @FOLDER@/logs@CHOOSE_TIME@
shards=$(sbatch --parsable --job-name=@NAME@ --array=0-@LAST@ --cpus-per-task=@JOBS@ --requeue@TIME@ \
  --output=@FOLDER@/logs/shard-%a.log --open-mode=append \
  --wrap=@FUZZ@)
echo "shards        job $shards"
merge=$(sbatch --parsable --job-name=@NAME@-merge --dependency="afterany:${shards%%;*}" \
  --output=@FOLDER@/logs/merge.log \
  --wrap=@MERGE@)
echo "merge         job $merge, which writes @FOLDER@/logs/merge.log and @FOLDER@/report.html"
)sh";

// Without --time, a job has its partition's default limit. --time-min admits a partition with no room for the reserve.
constexpr std::string_view kSlurmTime = R"sh(
# The shards stay pending if the partition's time limit is below @LEAST@ minutes. SBATCH_TIMELIMIT sets another limit.
if [ -n "${SBATCH_TIMELIMIT-}" ]; then set --; else set -- --time=@MOST@ --time-min=@LEAST@; fi)sh";

constexpr std::string_view kKubernetes =
    R"yaml(# Runs @SHARDS@ shards on Kubernetes 1.29 or later. Save this as campaign.yaml. Start the merge when the shards have ended:
#
#   kubectl delete -f campaign.yaml --ignore-not-found --cascade=foreground
#   kubectl apply -f campaign.yaml
#   until kubectl get job @NAME@ -o jsonpath='{.status.conditions[*].type}' | grep -qwE 'Complete|Failed'; do sleep 10; done
#   kubectl patch job @NAME@-merge -p '{"spec":{"suspend":false}}'
#   kubectl logs --follow --pod-running-timeout=10m job/@NAME@-merge
#
# To resume, repeat all the steps: a finished Job never runs again. Deleting the Jobs keeps the corpora.
apiVersion: batch/v1
kind: Job
metadata:
  name: '@NAME@'
spec:
  completionMode: Indexed
  completions: @SHARDS@
  parallelism: @SHARDS@
  backoffLimitPerIndex: 3  # a shard that was killed resumes
  podFailurePolicy:
    rules:
      - action: Ignore  # an eviction does not count as an attempt
        onPodConditions: [{type: DisruptionTarget, status: 'True'}]
      - action: FailIndex  # another attempt would end in the same way
        onExitCodes: {containerName: fuzz, operator: In, values: [3, 4, 70]}
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: fuzz
          image: @IMAGE@
          command:
            - /bin/sh
            - -c
            - |-
              @FUZZ@
          resources: {requests: {cpu: '@JOBS@'}}@SECURITY@
          volumeMounts: [{name: corpora, mountPath: /corpora}]
      volumes: [{name: corpora, persistentVolumeClaim: {claimName: '@CLAIM@'}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: '@NAME@-merge'
spec:
  suspend: true
  backoffLimit: 0  # its exit status is the verdict
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: merge
          image: @IMAGE@
          command:
            - /bin/sh
            - -c
            - |-
              @MERGE@@SECURITY@
          volumeMounts: [{name: corpora, mountPath: /corpora}]
      volumes: [{name: corpora, persistentVolumeClaim: {claimName: '@CLAIM@'}}]
)yaml";

// Each action has its first version that runs on Node.js 24. download-artifact makes no folder for a single match, so
// each artifact brings its own.
constexpr std::string_view kGithub =
    R"yaml(# Runs @SHARDS@ shards every night, and merges them. Save this as .github/workflows/@NAME@.yml.
name: '@NAME@'
on:
  workflow_dispatch:
  schedule: [{cron: '17 2 * * *'}]
permissions:
  contents: read
jobs:
  shard:
    strategy:
      fail-fast: false
      matrix:
        shard: [@INDICES@]
    env:
      SHARD: ${{ matrix.shard }}
@PREPARE@
      - run: |
          @FUZZ@
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: shard-${{ matrix.shard }}
          path: '@FOLDER@/shard*-${{ matrix.shard }}'  # the wildcard keeps the folder's name in the artifact
          overwrite: true
  merge:
    needs: shard
    if: ${{ !cancelled() }}  # also after a shard has failed
@PREPARE@
      - uses: actions/download-artifact@v7
        with:
          pattern: shard-*
          merge-multiple: true
          path: '@FOLDER@'@RESTORE@
      - run: |
          @MERGE@@SAVE@
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: merged
          path: |
            @FOLDER@/merged
            @FOLDER@/report.html
          overwrite: true
)yaml";

// A cache entry cannot be changed, so each merge saves a new one and the next restores the latest.
constexpr std::string_view kGithubRestore = R"yaml(
      - uses: actions/cache/restore@v5
        with:
          path: @SIGHTINGS@
          key: @NAME@-sightings-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: @NAME@-sightings-)yaml";
constexpr std::string_view kGithubSave = R"yaml(
      - if: always()
        uses: actions/cache/save@v5
        with:
          path: @SIGHTINGS@
          key: @NAME@-sightings-${{ github.run_id }}-${{ github.run_attempt }})yaml";

using Fields = std::vector<std::pair<std::string, std::string>>;

// One pass, so that a user's text is never taken for a field.
std::string Filled(std::string_view form, const Fleet& fleet, Fields fields) {
  fields.insert(fields.end(), {{"@NAME@", fleet.name},
                               {"@FOLDER@", fleet.folder},
                               {"@SHARDS@", std::to_string(fleet.shards)},
                               {"@LAST@", std::to_string(fleet.shards - 1)},
                               {"@JOBS@", std::to_string(fleet.jobs)}});
  return absl::StrReplaceAll(std::string(form), fields);
}

std::string Words(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text += " " + ShellQuoted(word);
  return text;
}

// `index` is the variable that holds the shard's number. `exec` lets the engine's signals reach the program.
std::string FuzzLine(const Fleet& fleet, const std::string& folder, const std::string& index) {
  return "exec " + fleet.program + " fuzz" + Words(fleet.fuzz) + " --keep-going --no-verdict --shard \"$" + index +
         "/" + std::to_string(fleet.shards) + "\" --corpus \"" + folder + "/shard-$" + index + "\"";
}

// It must end the line of `fuzz`.
std::string TestWords(const Fleet& fleet) { return fleet.test.empty() ? "" : " " + fleet.test; }

// `merge` refuses to write over the merge of fewer shards, which an earlier attempt may have left.
std::string MergeLine(const Fleet& fleet, const std::string& folder) {
  const std::string merged = folder + "/merged", page = folder + "/report.html";
  return "mkdir -p " + folder + " && rm -rf " + merged + " " + page + " && exec " + fleet.program + " merge " + merged +
         " " + folder + "/shard-* --all-shards --view " + page + Words(fleet.merge);
}

std::string YamlQuoted(const std::string& text) { return "'" + absl::StrReplaceAll(text, {{"'", "''"}}) + "'"; }

// Kubernetes expands $(NAME) in a command, and reduces $$ to $.
std::string ForKubernetes(const std::string& line) {
  return absl::StrReplaceAll(line, {{"$$", "$$$$"}, {"$(", "$$("}});
}

// GitHub evaluates ${{ before the shell runs. In `line` it occurs only between single quotes, which can be split.
std::string ForGithub(const std::string& line) { return absl::StrReplaceAll(line, {{"${{", "$''{{"}}); }

}  // namespace

std::string SlurmScript(const Fleet& fleet) {
  std::string choose_time;
  if (fleet.duration) {
    const auto least = std::chrono::floor<std::chrono::minutes>(*fleet.duration) + std::chrono::minutes(1);
    const auto most = std::chrono::ceil<std::chrono::minutes>(*fleet.duration) + kReserve;
    choose_time = Filled(kSlurmTime, fleet,
                         {{"@LEAST@", std::to_string(least.count())}, {"@MOST@", std::to_string(most.count())}});
  }
  return Filled(kSlurm, fleet,
                {{"@CHOOSE_TIME@", choose_time},
                 {"@TIME@", fleet.duration ? " \"$@\"" : ""},
                 {"@FUZZ@", ShellQuoted(FuzzLine(fleet, fleet.folder, "SLURM_ARRAY_TASK_ID") + TestWords(fleet))},
                 {"@MERGE@", ShellQuoted(MergeLine(fleet, fleet.folder))}});
}

std::string KubernetesManifest(const Fleet& fleet) {
  const std::string folder = "/corpora/" + fleet.folder;
  return Filled(
      kKubernetes, fleet,
      {{"@IMAGE@", YamlQuoted(fleet.image)},
       {"@CLAIM@", fleet.claim},
       {"@SECURITY@", fleet.runs_programs ? "\n          securityContext: {seccompProfile: {type: Unconfined}}" : ""},
       {"@FUZZ@", ForKubernetes(FuzzLine(fleet, folder, "JOB_COMPLETION_INDEX") + TestWords(fleet))},
       {"@MERGE@", ForKubernetes(MergeLine(fleet, folder))}});
}

std::string GithubWorkflow(const Fleet& fleet) {
  std::string indices = "0";
  for (std::uint64_t index = 1; index < fleet.shards; ++index) indices += ", " + std::to_string(index);
  std::string prepare = "    runs-on: ubuntu-latest\n";
  if (!fleet.image.empty()) {
    const std::string image = YamlQuoted(fleet.image);
    prepare += "    container: " +
               (fleet.runs_programs ? "{image: " + image + ", options: '--security-opt seccomp=unconfined'}" : image) +
               "\n";
  }
  prepare += "    steps:\n      - uses: actions/checkout@v5";
  if (!fleet.setup.empty()) prepare += "\n      - run: " + YamlQuoted(fleet.setup);
  // Each night gets new seeds. The number stays the same when a failed job is run again.
  const std::string seed = fleet.seeded ? "" : " --seed \"${GITHUB_RUN_NUMBER}000000000\"";
  const auto cache = [&](std::string_view step) {
    return fleet.sightings.empty() ? "" : Filled(step, fleet, {{"@SIGHTINGS@", YamlQuoted(fleet.sightings)}});
  };
  return Filled(kGithub, fleet,
                {{"@INDICES@", indices},
                 {"@RESTORE@", cache(kGithubRestore)},
                 {"@SAVE@", cache(kGithubSave)},
                 {"@PREPARE@", prepare},
                 {"@FUZZ@", ForGithub(FuzzLine(fleet, fleet.folder, "SHARD")) + seed + ForGithub(TestWords(fleet))},
                 {"@MERGE@", ForGithub(MergeLine(fleet, fleet.folder))}});
}

}  // namespace tools::engines
