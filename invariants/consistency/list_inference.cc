// A read of a list shows all of its earlier versions, so the longest read orders the appends (Elle, §4.3.2). An append
// that no read shows comes after those.
//
// A transaction's own appends are cut from the end of its reads. A store may hold them back until the commit, and then
// put other appends before them.
#include <algorithm>

#include "invariants/consistency/inference.h"
#include "invariants/consistency/words.h"

namespace consistency::isolation {
namespace {

class ListInference {
 public:
  explicit ListInference(Inference& inference) : in_(inference) {}

  void Infer(std::span<const Access> accesses) {
    writes_.Collect(in_.history, accesses);
    places_.assign(writes_.all.size(), {});
    CollectReads(accesses);
    if (reads_.empty()) return;
    std::ranges::stable_sort(reads_, {}, [](const ListRead& read) { return read.version.size(); });
    const ListRead longest = reads_.back();
    std::erase_if(reads_, [&](const ListRead& read) { return !IsPrefix(read, longest); });
    Scan(longest, 0);
    AddReads(longest);
  }

 private:
  using Version = std::span<const ValueId>;
  struct ListRead : Inference::Reader {
    Version version{};
    // Indices into `writes_`: the reader's own writes are [own, end), and those from `later` follow the read.
    std::uint32_t own = 0, later = 0, end = 0;
    bool is_cut = true;  // it ended with the reader's earlier appends
  };
  // Where the latest scan has seen an append.
  struct Place {
    std::uint32_t scan = 0;
    std::uint32_t position = 0;
  };

  void CollectReads(std::span<const Access> accesses) {
    reads_.clear();
    std::uint32_t own = 0, later = 0, end = 0, transaction = kNone;
    for (const Access access : accesses) {
      if (std::exchange(transaction, access.transaction) != transaction) {
        own = later;
        end = later;
        while (end < writes_.all.size() && writes_.all[end].transaction == transaction) ++end;
      }
      if (in_.IsRead(access)) {
        AddToReads({{access, own < end ? writes_.all[end - 1] : Access{}}, ListOf(access), own, later, end});
      } else {
        ++later;
      }
    }
  }

  [[nodiscard]] Version ListOf(Access read) const {
    const ValueId list = in_.StepOf(read).value;
    return list == kNull ? Version() : in_.history.values.list(list);
  }

  void AddToReads(ListRead read) {
    const auto appended = std::span(writes_.all).subspan(read.own, read.later - read.own);
    const auto value_of = [this](Access write) { return in_.StepOf(write).value; };
    read.is_cut = appended.size() <= read.version.size() &&
                  std::ranges::equal(appended, read.version.last(appended.size()), {}, value_of);
    if (read.is_cut) {
      read.version = read.version.first(read.version.size() - appended.size());
    } else {
      const auto* missed = &appended.back();
      for (auto seen = read.version.rbegin(); seen != read.version.rend() && *seen == value_of(*missed); ++seen)
        --missed;
      in_.FoundOwnWriteMissed(*missed, read.read);
    }
    if (!reads_.empty() && reads_.back().read.transaction == read.read.transaction) {
      if (std::ranges::equal(reads_.back().version, read.version) && reads_.back().later == read.later) return;
      if (!std::ranges::equal(reads_.back().version, read.version))
        in_.FoundUnrepeatable(reads_.back().read, read.read);
    }
    reads_.push_back(read);
  }

  // Any other read proves that some transaction saw a version which never committed (Elle, §4.3.1).
  bool IsPrefix(const ListRead& read, const ListRead& longest) {
    const auto common =
        static_cast<std::size_t>(std::ranges::mismatch(read.version, longest.version).in1 - read.version.begin());
    if (common == read.version.size()) return true;
    Scan(read, common);
    CheckOwnAppends(read);
    in_.Found(Class::kReadCommitted, [&] {
      return Anomaly{.name = "incompatible order",
                     .sentence = Words(in_.Read(read.read), ", and ", in_.Read(longest.read), ": element ", common + 1,
                                       " is ", in_.history.values.Text(read.version[common]), " in one and ",
                                       in_.history.values.Text(longest.version[common]), " in the other"),
                     .accesses = {read.read, longest.read}};
    });
    return false;
  }

  // Checks each element, and orders the appends. Another scan orders the first `known` ones.
  void Scan(const ListRead& read, std::size_t known) {
    ++scan_;
    order_.clear();
    Access last, last_ok;
    for (const ValueId element : read.version) {
      const std::uint32_t found = CheckElement(read.read, element);
      order_.push_back(found);
      if (found == kNone || IsAborted(writes_.all[found])) continue;
      const Access write = writes_.all[found];
      const bool is_ok = in_.Has(Outcome::kOk, write);
      if (order_.size() > known) {
        if (is_ok && last_ok.step != kNone) in_.Add({last_ok, write, Dependency::Kind::kWriteWrite}, {read.read});
        if (last.step != kNone && (!is_ok || last.step != last_ok.step))
          in_.Add({last, write, Dependency::Kind::kWriteWrite, Order::kNone, true}, {read.read});
      }
      last = write;
      if (is_ok) last_ok = write;
    }
  }

  // Returns its append, or kNone.
  std::uint32_t CheckElement(Access read, ValueId element) {
    const std::uint32_t found = writes_.Find(element);
    if (found == kNone) {
      in_.FoundGarbage(read, element);
      return kNone;
    }
    const Writes::Write& write = writes_.all[found];
    if (IsSeen(found)) {
      FoundDuplicate(read, write);
      return kNone;
    }
    places_[found] = {scan_, static_cast<std::uint32_t>(order_.size())};
    in_.CheckCommitted(read, write);
    if (write.previous == kNone || IsSeen(write.previous)) return found;
    in_.Found(Class::kReadCommitted, [&] {
      return Anomaly{.name = "incompatible order",
                     .sentence = Words(in_.Read(read), ", but ", in_.Name(write), " appended ",
                                       in_.Value(writes_.all[write.previous]), " before ", in_.Value(write)),
                     .accesses = {read, write}};
    });
    return found;
  }

  // Elle, §6.1.
  void FoundDuplicate(Access read, Access write) {
    in_.Found(Class::kReadUncommitted, [&] {
      return Anomaly{.name = "duplicate elements",
                     .sentence = Words(in_.Read(read), ", which has ", in_.Value(write), " twice, but ",
                                       in_.Name(write), " appended it once"),
                     .accesses = {read, write}};
    });
  }

  // The latest scan must cover the read.
  void CheckOwnAppends(const ListRead& read) {
    for (std::uint32_t own = read.own; own < read.end; ++own) {
      if (!IsSeen(own) || places_[own].position >= read.version.size()) continue;
      if (own >= read.later) in_.AddRead(read.read, writes_.all[own]);
      if (own < read.later && read.is_cut) FoundDuplicate(read.read, writes_.all[own]);
    }
  }

  void AddReads(const ListRead& longest) {
    for (auto first = reads_.begin(); first != reads_.end();) {
      const std::size_t size = first->version.size();
      readers_.clear();
      for (; first != reads_.end() && first->version.size() == size; ++first) {
        CheckOwnAppends(*first);
        if (size > 0 && order_[size - 1] != kNone) in_.AddRead(first->read, writes_.all[order_[size - 1]]);
        readers_.push_back(*first);
      }
      if (size == order_.size()) return AddUnseenAppends(longest.read);
      in_.FindOverwriter(readers_);
      if (order_[size] == kNone || IsAborted(writes_.all[order_[size]])) continue;
      for (const Inference::Reader& reader : readers_)
        in_.Add({reader.read, writes_.all[order_[size]], Dependency::Kind::kReadWrite});
    }
  }

  // `readers_` have read the longest version.
  void AddUnseenAppends(Access longest) {
    unseen_.clear();
    for (std::uint32_t write = 0; write < writes_.all.size(); ++write) {
      if (!IsSeen(write) && writes_.all[write].is_last && !IsAborted(writes_.all[write]))
        unseen_.push_back(writes_.all[write]);
    }
    in_.AddReadsBefore(readers_, unseen_);
    if (order_.empty() || order_.back() == kNone || IsAborted(writes_.all[order_.back()])) return;
    for (const Access write : unseen_)
      in_.Add({writes_.all[order_.back()], write, Dependency::Kind::kWriteWrite, Order::kNone, true}, {longest});
  }

  [[nodiscard]] bool IsSeen(std::uint32_t write) const { return places_[write].scan == scan_; }
  [[nodiscard]] bool IsAborted(Access write) const {
    return !in_.Has(Outcome::kOk, write) && !in_.Has(Outcome::kUnknown, write);
  }

  Inference& in_;
  std::uint32_t scan_ = 0;
  // These are of one key. They are members so that all keys share their memory.
  Writes writes_;
  std::vector<Place> places_;         // by write
  std::vector<std::uint32_t> order_;  // of the latest scan: the write of each element, or kNone
  std::vector<ListRead> reads_;
  std::vector<Inference::Reader> readers_;
  std::vector<Access> unseen_;
};

}  // namespace

void InferFromLists(Inference& inference) {
  const AccessesByKey accesses(inference.history);
  ListInference lists(inference);
  for (std::uint32_t key = 0; key < inference.history.keys.size(); ++key) lists.Infer(accesses.Of(key));
}

}  // namespace consistency::isolation
