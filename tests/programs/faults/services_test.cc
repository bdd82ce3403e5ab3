// The traces of programs that make their own spans. The guest `service` stands in for a service with an SDK.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "absl/strings/str_replace.h"
#include "tests/harness/workspace.h"
#include "tests/programs/guests.h"
#include "tools/programs/services/words.h"

namespace services_test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

class Services : public testing::Test, public harness::Workspace {
 protected:
  [[nodiscard]] std::string Service(const std::string& name, const std::string& arguments) const {
    return "programs { name: '" + name + "' nodes: 1 command: '" GUESTS "/service " + arguments + "' " + program + " }";
  }
  // The clients call shop, which calls stock.
  std::string Run(int code, const std::string& shop, const std::string& stock, const std::string& rest = "",
                  const std::string& flags = "") {
    Write("a.txtpb", "cluster { " + Service("shop", "stock " + shop) + Service("stock", "- " + stock) + more_programs +
                         "} run { duration: '3s' }" + load + rest);
    return Exits(code, "run a.txtpb --allow-programs " + flags);
  }
  static std::string Fault(const std::string& kind, const std::string& target, const std::string& lasts = "1s") {
    return "faults { kind: '" + kind + "' at: '1400ms' lasts: '" + lasts + "' targets: '" + target + "' }";
  }

  std::string program, more_programs;  // further fields of each service, and further blocks
  std::string load = "workload { urls: 'http://shop:8080/buy?order={{marker}}' }";
};

TEST_F(Services, TheEvidenceIsATableOfJudgedCalls) {
  EXPECT_THAT(Run(0, "", ""), ContainsRegex("shop +stock +[1-9][0-9] +[1-9][0-9]"));
  EXPECT_THAT(Exits(0, "run a.txtpb --allow-programs --verbose"), ContainsRegex("whole-traces +holds"));
  EXPECT_THAT(Run(0, "", "", "", "--format json"), ContainsRegex(R"("from":"shop","to":"stock","calls":"[1-9])"));
}

TEST_F(Services, AProxyHealthChecksAndSamplingAreNoMistakes) {
  Write("a.txtpb", "cluster { " + Service("proxy", "shop untraced") +
                       Service("shop", "stock samples_half checks_health") + Service("stock", "-") +
                       "} workload { urls: 'http://proxy:8080/?order={{marker}}' } swarm {}");
  Exits(0, "fuzz a.txtpb --allow-programs --runs 12");
}

TEST_F(Services, AWrongContextNamesItsService) {
  EXPECT_THAT(Run(1, "sends_no_context", ""), ContainsRegex("call-tree.*shop.*GET /buy"));
  EXPECT_THAT(Run(1, "leaks", ""), ContainsRegex("call-tree.*shop.*for the request faultline-"));
  EXPECT_THAT(Run(1, "", "reads_no_context"), ContainsRegex("call-tree.*stock"));
  EXPECT_THAT(Run(1, "detaches", ""), ContainsRegex("shop has a span .* with the parent none"));
  EXPECT_THAT(Run(1, "clears_flag", ""), HasSubstr("shop made a call with the trace flags 0"));
  EXPECT_THAT(Run(1, "counts_ids", "counts_ids"), HasSubstr("call-tree"));
}

TEST_F(Services, AMissingSpanNamesItsRequestAndItsLastHolder) {
  EXPECT_THAT(Run(1, "leaves_open", ""), ContainsRegex("shop never exported the span .*request faultline-"));
  EXPECT_THAT(Run(1, "", "skips"), HasSubstr("stock exported no span for the sampled call GET /buy from shop"));
  EXPECT_THAT(Run(1, "samples_half", "samples_all"), HasSubstr("of a call that was not sampled"));
}

TEST_F(Services, APairWithoutAnyContextShowsNothing) {
  load = "workload { urls: 'http://shop:8080/buy' }";  // no marker connects the calls
  EXPECT_THAT(Run(2, "sends_no_context", ""), ContainsRegex("shop made [0-9]+ calls to stock.*exempt"));
  Run(0, "sends_no_context", "", "traces { exempt: 'stock' }");
}

TEST_F(Services, AProxyHidesNoLostContext) {
  const auto run = [this](int code, const std::string& shop, const std::string& query) {
    Write("a.txtpb", "cluster { " + Service("shop", "proxy " + shop) + Service("proxy", "stock untraced") +
                         Service("stock", "-") + "} run { duration: '3s' } workload { urls: 'http://shop:8080/buy" +
                         query + "' }");
    return Exits(code, "run a.txtpb --allow-programs");
  };
  run(0, "", "?order={{marker}}");
  EXPECT_THAT(run(1, "sends_no_context", "?order={{marker}}"), ContainsRegex("call-tree.*from shop to proxy"));
  EXPECT_THAT(run(2, "sends_no_context", ""), ContainsRegex("shop made [0-9]+ calls to proxy"));
}

TEST_F(Services, B3IsJudgedAndAnUnknownFormatShowsNothing) {
  EXPECT_THAT(Run(0, "b3", "b3"), ContainsRegex("shop +stock +[1-9][0-9] +[1-9][0-9]"));
  Run(1, "b3 leaks", "b3");
  EXPECT_THAT(Run(1, "b3 skips", "b3"), HasSubstr("whole-traces"));
  EXPECT_THAT(Run(0, "b3", "b3"), ContainsRegex("client +shop +[1-9][0-9] +[1-9]"));
  Run(1, "b3", "");
  EXPECT_THAT(Run(2, "xray", "xray"), HasSubstr("x-amzn-trace-id"));
}

TEST_F(Services, AStaleContextBesideTheSendersOwnIsIgnored) {
  EXPECT_THAT(Run(0, "b3 forwards", "b3"), ContainsRegex("shop +stock +[1-9][0-9] +[1-9][0-9]"));
  Run(1, "b3 forwards", "b3 reads_no_context");
  Run(1, "b3 forwards leaks", "b3");
  Write("a.txtpb", "cluster { " + Service("shop", "proxy b3 forwards") +
                       Service("proxy", "stock b3 forwards untraced") + Service("stock", "- b3") +
                       "} run { duration: '3s' }" + load);
  Exits(0, "run a.txtpb --allow-programs");
}

TEST_F(Services, ARouteMayEndLikeThatOfAnExport) {
  for (const std::string path : {"/api/v1/logs", "/api/v1/metrics", "/admin/v1/traces"}) {
    load = "workload { urls: 'http://shop:8080" + path + "?order={{marker}}' }";
    EXPECT_THAT(Run(0, "", ""), ContainsRegex("shop +stock +[1-9][0-9] +[1-9][0-9]")) << path;
    Run(1, "sends_no_context", "");
  }
}

TEST_F(Services, AConnectionOfHttpThatCannotBeReadShowsNothing) {
  EXPECT_THAT(Run(2, "garbles", ""), HasSubstr("from shop to stock began as HTTP"));
}

TEST_F(Services, TheProtocolOfTracesChoosesThePort) {
  const auto port = [this](const std::string& variables) {
    more_programs =
        "programs { name: 'other' nodes: 1 command: 'sh -c \"echo $OTEL_EXPORTER_OTLP_ENDPOINT; read never\"' " +
        variables + " }";
    Run(0, "", "", "", "--logs logs");
    return Read("logs/n2.log");
  };
  EXPECT_THAT(port("env: 'OTEL_EXPORTER_OTLP_TRACES_PROTOCOL=grpc'"), HasSubstr(":4317"));
  EXPECT_THAT(port("env: ['OTEL_EXPORTER_OTLP_TRACES_PROTOCOL=http/protobuf', 'OTEL_EXPORTER_OTLP_PROTOCOL=grpc']"),
              HasSubstr(":4318"));
}

TEST_F(Services, ManyRejectionsWithoutASpanShowNothing) {
  const std::string longer = "--set run.duration=10s";
  Run(0, "", "rejects", "", longer);
  EXPECT_THAT(Run(2, "", "rejects skips", "", longer), ContainsRegex("stock answered .* HTTP 400.*exempt"));
}

TEST_F(Services, ExploringAllowsTheLossesOfItsOwnKills) {
  Run(0, "", "", "expect { max_dropped: '0%' }", "--explore --seeds 1..12");
}

TEST_F(Services, AKillIsCountedAndAGracefulStopMustFlush) {
  EXPECT_THAT(Run(0, "", "", Fault("crash", "stock")), HasSubstr("killed"));
  Run(1, "", "", Fault("crash", "stock") + "expect { max_dropped: '0%' }");
  Run(0, "", "", Fault("shutdown", "stock") + "expect { max_dropped: '0%' }");
  EXPECT_THAT(Run(1, "", "never_flushes", Fault("shutdown", "stock")), HasSubstr("it stopped gracefully at 1.4"));
}

TEST_F(Services, AFlushInOneServiceIsNoFix) {
  std::filesystem::copy_file(GUESTS "/service", Path("service"));
  const auto habits = [this](const std::string& shop, const std::string& stock) {
    Write("shop.sh", "exec /scenario/service stock " + shop);
    Write("stock.sh", "exec /scenario/service - " + stock);
  };
  Write("a.txtpb",
        "cluster { programs { name: 'shop' nodes: 1 command: 'sh {{scenario}}/shop.sh' } "
        "programs { name: 'stock' nodes: 1 command: 'sh {{scenario}}/stock.sh' } } run { duration: '2s' } "
        "faults { kind: 'shutdown' at: '1400ms' lasts: '100ms' targets: 'any' }" +
            load);
  habits("never_flushes", "");
  Exits(1, "fuzz a.txtpb --allow-programs --no-shrink");
  habits("", "never_flushes");
  EXPECT_THAT(Exits(1, "replay found/latest/first.seed --allow-programs --expect holds"), HasSubstr("not fixed"));
}

TEST_F(Services, ACallInFlightBelongsToTheProcessThatWasKilled) {
  Run(0, "", "", "faults { kind: 'shutdown' every: '200ms' lasts: '1ms' targets: 'shop' }",
      "--set workload.think=1ms --seeds 1..12");
}

TEST(MissingSpans, TheirSentenceClaimsOnlyWhatTheWireShows) {
  using sim::programs::MissingSpan;
  sim::programs::WireLog log;
  log.spans.emplace_back();
  log.lives.emplace_back(1);  // the holder still runs
  const auto sentence = [&](MissingSpan::Fate fate) {
    return tools::programs::services::SentenceOf({.proof = MissingSpan::Proof::kOrphan, .fate = fate}, log);
  };
  EXPECT_THAT(sentence(MissingSpan::Fate::kLostInShutdown), HasSubstr("a process that may have made the parent"));
  EXPECT_THAT(sentence(MissingSpan::Fate::kOutage), HasSubstr("may have been"));
}

TEST_F(Services, OnlyALongOutageExcusesALoss) {
  Run(0, "", "", Fault("crash", "backend") + "expect { max_dropped: '0%' }");
  EXPECT_THAT(Run(1, "never_retries", "", Fault("crash", "backend")), HasSubstr("whole-traces"));
  EXPECT_THAT(Run(0, "never_retries", "", Fault("crash", "backend", "5s"), "--set run.duration=8s"),
              HasSubstr("outage"));
}

TEST_F(Services, AFaultExcusesOnlyTheSpansThatItCanTake) {
  const std::string stop = Fault("shutdown", "stock");
  Run(1, "", "never_flushes", stop + "faults { kind: 'disk_slow' at: '1s' lasts: '1s' targets: 'stock' }");
  Run(1, "", "never_flushes",
      stop +
          "faults { kind: 'partition' at: '1350ms' lasts: '1s' targets: 'stock' params { key: 'with' value: 'n0' } }");
  program = "operations { name: 'restart' stops: true }";
  Run(1, "", "never_flushes",
      "faults { kind: 'operation' at: '1400ms' lasts: '1s' targets: 'stock' params { key: 'name' value: 'restart' } }");
}

TEST_F(Services, ACollectorIsTheLastHolder) {
  const std::string endpoint = "--set 'shop.env=OTEL_EXPORTER_OTLP_ENDPOINT=http://relay:4318'";
  const std::string faults =
      Fault("crash", "backend", "1500ms") + "faults { kind: 'crash' at: '2500ms' lasts: '100ms' targets: 'relay' }";
  more_programs = "programs { name: 'relay' nodes: 1 command: '" GUESTS "/relay correct backend' }";
  Run(0, "", "", faults, endpoint);
  more_programs = absl::StrReplaceAll(more_programs, {{"correct", "forgets"}});
  EXPECT_THAT(Run(1, "", "", faults, endpoint),
              ContainsRegex("relay acknowledged the span .* and was its last holder"));
}

TEST_F(Services, WithoutEvidenceNothingHolds) {
  EXPECT_THAT(Run(2, "untraced", "untraced"), HasSubstr("no service exported a span"));
  EXPECT_THAT(Run(2, "", "untraced"), HasSubstr("exported no span at all"));
  EXPECT_THAT(Run(2, "tls", ""), HasSubstr("TLS"));
  load = "workload { urls: ['http://shop:8080/', 'http://shop:9/'] }";
  EXPECT_THAT(Run(2, "", ""), HasSubstr("workload.urls[1] was never answered"));
  load = "traces {}";
  EXPECT_THAT(Run(2, "", ""), HasSubstr("no service received a request"));
}

TEST_F(Services, ARouteOrAProgramMayBeExempt) {
  Run(0, "", "untraced", "traces { exempt: 'stock' }");
  load = "workload { urls: ['http://shop:8080/buy?order={{marker}}', 'http://stock:8080/static/1.css'] }";
  EXPECT_THAT(Run(2, "", ""), HasSubstr("traces { exempt: \"stock/static/*\" }"));
  Run(0, "", "", "traces { exempt: 'stock/static/*' }");
  Run(2, "", "", "traces { exempt: 'stock/' }");
  EXPECT_THAT(Run(3, "", "", "traces { exempt: 'stok' }"), HasSubstr("did you mean"));
}

TEST_F(Services, AFindingShrinksAndReplaysAsFixed) {
  Run(0, "", "never_flushes");
  Write("b.txtpb", Read("a.txtpb") + "swarm {}");
  Exits(1, "fuzz b.txtpb --allow-programs --runs 20 --jobs 1");
  EXPECT_THAT(Exits(0, "replay found/latest/smallest.seed --allow-programs"), HasSubstr("REPRODUCED"));
  EXPECT_THAT(Faultline("explain found/latest/smallest.seed --allow-programs").out, HasSubstr("GET /buy"));
  Write("fixed.seed", absl::StrReplaceAll(Read("found/latest/smallest.seed"), {{"never_flushes", ""}}));
  EXPECT_THAT(Exits(0, "replay fixed.seed --allow-programs --expect holds"), HasSubstr("FIXED"));
}

TEST_F(Services, AShorterBatchDoesNotReplaceAFlush) {
  Run(0, "", "never_flushes");
  Write("b.txtpb", Read("a.txtpb") + "swarm {}");
  Exits(1, "fuzz b.txtpb --allow-programs --runs 20 --jobs 1");
  Write("x.seed",
        absl::StrReplaceAll(Read("found/latest/smallest.seed"), {{"never_flushes", "never_flushes exports_often"}}));
  EXPECT_THAT(Exits(1, "replay x.seed --allow-programs --expect holds"), HasSubstr("DIVERGED"));
}

TEST_F(Services, TheDateIsASetting) {
  Write("a.txtpb", "cluster { programs { nodes: 1 command: \"sh -c 'date +%F; sleep 99'\" } } run { duration: '1s' }");
  Exits(0, "run a.txtpb --allow-programs --set cluster.kernel.date=2031-02-03 --logs logs");
  EXPECT_THAT(Read("logs/n0.log"), HasSubstr("2031-02-03"));
  EXPECT_THAT(Exits(3, "run a.txtpb --allow-programs --set cluster.kernel.date=2031-02-30"), HasSubstr("want a day"));
}

TEST_F(Services, ALinkOutOfTheScenariosFolderIsNamed) {
  Write("elsewhere/x", "");
  Write("in/a.txtpb", "cluster { programs { nodes: 1 command: 'cat {{scenario}}/packages/x' } }");
  std::filesystem::create_symlink("../elsewhere", Path("in/packages"));
  EXPECT_THAT(Exits(3, "run in/a.txtpb --allow-programs"),
              HasSubstr("the symbolic link packages leads to ../elsewhere"));
}

TEST_F(Services, ABadUrlIsRefused) {
  for (const char* url : {"https://shop/", "http://shopp/", "http://shop:0/", "shop", "http://shop/{{name}}",
                          "http://shop/{{marker}}0"}) {
    load = std::string("workload { urls: '") + url + "' }";
    EXPECT_THAT(Run(3, "", ""), HasSubstr("workload.urls[0]")) << url;
  }
}

}  // namespace
}  // namespace services_test
