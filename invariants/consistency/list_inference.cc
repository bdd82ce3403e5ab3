// Infers the dependencies between transactions that append to lists and read them (Elle, §4.3.2).
//
// A read of a list shows all of its earlier versions, so the longest read orders the appends. An append that no read
// shows comes after those. For example, these five transactions use one key:
//
//   T1 appends 1     T2 appends 2     T3 appends 3     T4 reads [1]     T5 reads [1,2]
//
//   write-write   T1 -> T2, T2 -> T3   the longest read has 1 before 2, and lacks 3
//   write-read    T1 -> T4, T2 -> T5   a reader follows the writer of its last element
//   read-write    T4 -> T2, T5 -> T3   a reader precedes the writer of the next element
//
// A transaction's own appends are cut from the end of its reads: if T3 then reads [1,2,3], it has seen the version
// [1,2]. A store may hold the 3 back until the commit, and put other appends before it.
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
    bool is_cut = true;  // the list ended with the reader's earlier appends, which `version` omits
  };
  // A place names the last scan that saw an append, and the element's position in that scan's list.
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

  // Cuts off the reader's own appends, and compares the rest with the same transaction's previous read.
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

  // Each read must be a prefix of the longest. Of [1,3] and [1,2,3], one version never committed (Elle, §4.3.1).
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

  // Checks each element, and adds write-write edges between successive appends. The first `known` elements get their
  // edges from the scan of the longest read.
  //
  // Suppose that the list is [1,2,3], and that the append of 2 has an unknown outcome. The edge 1 -> 3 always holds.
  // The edges 1 -> 2 and 2 -> 3 hold only at levels that forbid reads of uncommitted data.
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

  // Returns the index of the element's append in `writes_`, or kNone if the element is garbage or a duplicate.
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

  // Each value is appended once, so a list such as [1,2,1] is an anomaly (Elle, §6.1).
  void FoundDuplicate(Access read, Access write) {
    in_.Found(Class::kReadUncommitted, [&] {
      return Anomaly{.name = "duplicate elements",
                     .sentence = Words(in_.Read(read), ", which has ", in_.Value(write), " twice, but ",
                                       in_.Name(write), " appended it once"),
                     .accesses = {read, write}};
    });
  }

  // Reports the reader's own appends within its version: a later append is a future read, and one that was also cut
  // off is a duplicate. The version must be a prefix of the list that was scanned last.
  void CheckOwnAppends(const ListRead& read) {
    for (std::uint32_t own = read.own; own < read.end; ++own) {
      if (!IsSeen(own) || places_[own].position >= read.version.size()) continue;
      if (own >= read.later) in_.AddRead(read.read, writes_.all[own]);
      if (own < read.later && read.is_cut) FoundDuplicate(read.read, writes_.all[own]);
    }
  }

  // Adds the write-read and read-write edges. The reads are sorted prefixes, so equal sizes mean equal versions.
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

  // An append that the longest version lacks follows that version's last writer, and its readers in `readers_`.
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
  // The fields below describe the current key. They are members so that the next key reuses their memory.
  Writes writes_;
  std::vector<Place> places_;         // each write has one place
  std::vector<std::uint32_t> order_;  // each element of the latest scan has its write here, or kNone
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
