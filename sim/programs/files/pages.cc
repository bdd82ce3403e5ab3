#include "sim/programs/files/pages.h"

namespace sim::programs::files {

void Pages::Apply(const Change& change) {
  switch (change.kind) {
    case Change::Kind::kWrite:
      Write(change.range.begin, change.bytes);
      size_ = std::max(size_, change.range.end);
      break;
    case Change::Kind::kResize:
      if (change.range.end <= size_) Punch({change.range.end});
      size_ = change.range.end;
      break;
    case Change::Kind::kReserve:
      Reserve(change.range);
      break;
    case Change::Kind::kPunch:
      Punch(change.range);
      break;
  }
}

void Pages::ShareEqualPages(const Pages& other, Range range) {
  for (auto own = pages_.lower_bound(range.first_page()); own != pages_.end() && own->first < range.end_page(); ++own) {
    const auto theirs = other.pages_.find(own->first);
    if (theirs != other.pages_.end() && *theirs->second == *own->second) own->second = theirs->second;
  }
}

std::string Pages::Read(Range range) const {
  range = range.Within({0, size_});
  std::string bytes;
  bytes.reserve(range.size());
  for (std::uint64_t page = range.first_page(); page < range.end_page(); ++page) {
    const Range part = range.Within(Range::OfPage(page));
    bytes += PageAt(page).substr(part.begin % kPageBytes, part.size());
  }
  return bytes;
}

std::string_view Pages::PageAt(std::uint64_t page) const {
  static constexpr Page kZeros{};
  const auto found = pages_.find(page);
  return {found == pages_.end() ? kZeros.data() : found->second->data(), kPageBytes};
}

std::uint64_t Pages::NextData(std::uint64_t offset) const {
  const auto found = pages_.lower_bound(offset / kPageBytes);
  return found == pages_.end() ? size_ : std::min(size_, std::max(offset, found->first * kPageBytes));
}

std::uint64_t Pages::NextHole(std::uint64_t offset) const {
  while (pages_.contains(offset / kPageBytes)) offset = Range::OfPage(offset / kPageBytes).end;
  return std::min(offset, size_);
}

bool Pages::Overwrites(Range range) const {
  for (std::uint64_t page = range.first_page(); page < range.end_page(); ++page) {
    if (!pages_.contains(page)) return false;
  }
  return range.end <= size_;
}

std::uint64_t Pages::SpaceNeeded(Range range) const {
  range = range.WholePages();
  std::uint64_t needed = range.size();
  for (auto run = extents_.upper_bound(range.begin); run != extents_.end() && run->second < range.end; ++run) {
    needed -= range.Within({run->second, run->first}).size();
  }
  return needed;
}

char* Pages::Writable(std::uint64_t offset) {
  std::shared_ptr<Page>& page = pages_[offset / kPageBytes];
  if (page.use_count() != 1) page = std::make_shared<Page>(page ? *page : Page{});
  return page->data() + offset % kPageBytes;
}

void Pages::Write(std::uint64_t offset, std::string_view bytes) {
  Reserve({offset, offset + bytes.size()});
  while (!bytes.empty()) {
    const std::size_t copied = bytes.copy(Writable(offset), kPageBytes - offset % kPageBytes);
    bytes.remove_prefix(copied);
    offset += copied;
  }
}

void Pages::Punch(Range range) {
  const Range whole{Range{0, range.begin}.WholePages().end, range.end - range.end % kPageBytes};
  if (!whole.empty()) {
    pages_.erase(pages_.lower_bound(whole.first_page()), pages_.lower_bound(whole.end_page()));
    Release(whole);
  }
  for (const std::uint64_t page : {range.first_page(), range.end / kPageBytes}) {
    const Range part = range.Within(Range::OfPage(page));
    if (pages_.contains(page)) std::fill_n(Writable(part.begin), part.size(), 0);
  }
}

void Pages::Reserve(Range range) {
  if (SpaceNeeded(range) == 0) return;
  range = range.WholePages();
  Release(range);
  space_ += range.size();
  if (const auto before = extents_.find(range.begin); before != extents_.end()) {
    range.begin = before->second;
    extents_.erase(before);
  }
  extents_[range.end] = range.begin;
}

void Pages::Release(Range range) {
  for (auto run = extents_.upper_bound(range.begin); run != extents_.end() && run->second < range.end;) {
    space_ -= range.Within({run->second, run->first}).size();
    if (run->second < range.begin) extents_[range.begin] = run->second;
    run->second = range.end;
    if (run->first <= range.end) run = extents_.erase(run);
  }
}

}  // namespace sim::programs::files
