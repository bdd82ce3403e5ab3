// Copies a queue's storage extension, and finds the volume under its directory (Kubernetes, "Volumes").
#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "tools/inputs/collector_config/tier.h"

namespace tools::importing {
namespace {

constexpr unsigned kRiskAtAnyStop = kRiskAtRestart | kRiskAtKill | kRiskAtPowerFailure;

std::string AsFolder(const std::string& path) { return (std::filesystem::path(path) / "").lexically_normal(); }

// The mount with the longest path that contains the directory; absent if there is none. Nothing: the directory has an
// unknown variable, and that decides. So "/queue/${env:POD}" is in a mount at /queue, unless there is one at /queue/a.
std::optional<Cursor> MountOf(const Cursor& directory, const Collector& collector) {
  const bool is_whole = !directory.Is(Yaml::Kind::kUnknown);
  const std::string known = is_whole ? AsFolder(directory.set() ? directory.text() : "/var/lib/otelcol/file_storage")
                                     : directory.value->known_part.substr(0, directory.value->known_prefix);
  Cursor best;
  for (const Cursor& mount : collector.mounts.Children()) {
    const std::string path = AsFolder(mount["mountPath"].text());
    if (!is_whole && path != known && path.starts_with(known)) return std::nullopt;
    if (known.starts_with(path) && path.size() > AsFolder(best["mountPath"].text()).size()) best = mount;
  }
  return best;
}

// A container's own files end with it, and an emptyDir with its pod.
void WarnOfVolumeLifetime(const Cursor& mount, const Cursor& volume, const Collector& collector, Findings& findings) {
  const auto note = [&](const std::string& text, unsigned risks) {
    findings.NotModelled((volume.exists() ? volume : mount).where,
                         absl::StrCat("the volume ", SafeName(mount["name"].text()), " ", text), risks);
  };
  const auto is_read_only = [](const Cursor& source) {
    return Among(source.value->key, "configMap secret downwardAPI projected image") ||
           source["readOnly"].text() == "true";
  };
  if (mount["readOnly"].text() == "true" || std::ranges::any_of(volume.Children(), is_read_only)) {
    note("is read-only, so the Collector cannot open its queue and does not start", kRiskWithoutFault);
  } else if (volume["emptyDir"]["medium"].text() == "Memory") {
    note("is in memory, so the queue ends with its pod or its machine's power", kRiskAtRestart | kRiskAtPowerFailure);
    if (collector.memory.set()) note("counts against the container's memory limit", kRiskUnderLoad);
  } else if (volume["emptyDir"].exists() || volume["ephemeral"].exists()) {
    note("ends with its pod, and so does the queue", kRiskAtRestart);
  } else if (volume["hostPath"].exists() && collector.kind != "daemonset") {
    note("stays behind if the next pod runs on another machine", kRiskAtRestart);
  }
}

// A mount without a volume names a StatefulSet's claim.
Cursor SizeOfVolume(const Cursor& mount, const Cursor& volume, const Collector& collector) {
  if (volume["emptyDir"].exists()) return volume["emptyDir"]["sizeLimit"];
  const std::string name = (volume.exists() ? volume["persistentVolumeClaim"]["claimName"] : mount["name"]).text();
  const auto found =
      std::ranges::find(collector.claims, name, [](const Cursor& one) { return one["metadata"]["name"].text(); });
  const Cursor claim = found != collector.claims.end() ? *found : volume["ephemeral"]["volumeClaimTemplate"];
  return claim["spec"]["resources"]["requests"]["storage"];
}

// Returns the size of the volume; absent if the files do not give one.
Cursor ReadVolume(const Cursor& extension, const Collector& collector, Findings& findings) {
  const Cursor directory = extension["directory"];
  if (collector.mounts.where.file.empty()) {
    findings.Assumed(extension.where,
                     "a restarted replica finds its directory again, which an emptyDir does not ensure");
    return {};
  }
  const std::optional<Cursor> mount = MountOf(directory, collector);
  if (!mount) {
    findings.NotModelled(directory.where, "is on an unknown volume, since it " + directory.value->text,
                         kRiskAtAnyStop | kRiskUnderLoad);
    return {};
  }
  if (!mount->exists()) {
    findings.NotModelled(directory.where, "is on no volume, so the queue ends with its container", kRiskAtAnyStop);
    return {};
  }
  Cursor volume;
  for (const Cursor& each : collector.volumes.Children()) {
    if (each["name"].text() == (*mount)["name"].text()) volume = each;
  }
  WarnOfVolumeLifetime(*mount, volume, collector, findings);
  return SizeOfVolume(*mount, volume, collector);
}

// `max_size` applies to each queue's file, and a volume's size to all of them together.
void WriteCapacity(const Hop& hop, Block& storage) {
  Findings& findings = storage.findings;
  Cursor limit = storage.Take("max_size");
  std::uint64_t bytes = findings.Count(limit).value_or(0);
  if (const Cursor size = ReadVolume(storage.from, *hop.collector, findings); size.set()) {
    const std::optional<std::uint64_t> of_volume = ParseQuantity(size.text());
    if (!of_volume)
      return findings.NotModelled(size.where, "is no size such as 10Gi, so the volume never fills", kRiskUnderLoad);
    findings.Modelled(size.where, "limits the queue on this volume");
    const auto has_storage = [](const Exit& exit) { return exit.route.exporter.queue()["storage"].set(); };
    if (std::ranges::count_if(hop.exits, has_storage) > 1)
      findings.NotModelled(size.where, "several queues may share the volume, but here each has all of it",
                           kRiskUnderLoad);
    if (*of_volume > 0 && (bytes == 0 || *of_volume < bytes)) {
      bytes = *of_volume;
      limit = size;
    }
  }
  storage.Set("max_size", bytes > 0 ? std::to_string(bytes) : "", limit.where);
}

bool CompactsElsewhere(const Cursor& extension) {
  const Cursor compaction = extension["compaction"];
  return (compaction["on_start"].text() == "true" || compaction["on_rebound"].text() == "true") &&
         AsFolder(compaction["directory"].text()) != AsFolder(extension["directory"].text());
}

}  // namespace

void WriteStorage(const Hop& hop, Block& queue) {
  const Cursor root = hop.collector->root();
  Findings& findings = queue.findings;
  const Cursor id = queue.Take("storage");
  queue.Locate("fsync", root["extensions"]["file_storage"]["fsync"].where);
  if (!findings.Has(id, Yaml::Kind::kScalar, "the id of an extension")) return;
  const Cursor extension = root["extensions"][id.text()];
  if (!extension.exists() ||
      std::ranges::count(findings.List(root["service"]["extensions"]), id.text(), &Cursor::text) == 0)
    return findings.Error(id.where, "want an id that is defined under extensions and listed in service.extensions");
  queue.Set("storage", InQuotes("file_storage"), id.where);
  if (TypeOfId(id.text()) != "file_storage")
    return findings.NotModelled(extension.where, "runs as file_storage without fsync", kRiskEitherWay);
  Block storage(extension, queue.to, queue.path, findings);
  storage.Flags("fsync");
  storage.Harmless("directory timeout compaction create_directory directory_permissions recreate");
  findings.Modelled(extension.where, "keeps the queue on disk");
  WriteCapacity(hop, storage);
  storage.Finish();
  if (CompactsElsewhere(extension)) findings.result.compacts_elsewhere.insert(hop.name);
}

}  // namespace tools::importing
