// NodeMap: a map from nodes to values, in the order of the nodes, for the state that a node keeps about each peer.
//
// In a large cluster that state is rarely in the cache, and a tree misses it once per level. Here the nodes are divided
// into pages of 64. A page stores only the entries that exist, and a bitmap tells their places (Bagwell, "Ideal hash
// trees", 2001). So a look-up reads one page and one entry, and absent nodes take little memory.
//
// It prints and fingerprints like a core::Map. Unlike there, an insertion invalidates references and iterators.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <iterator>
#include <type_traits>
#include <utility>

#include "protocols/core/check.h"
#include "protocols/core/list.h"
#include "protocols/core/types.h"

namespace convergence::inline shipped {

template <class V>
class NodeMap {
 public:
  using Entry = std::pair<core::NodeId, V>;

 private:
  static constexpr std::uint32_t kPageSize = 64;

  struct Page {
    std::uint64_t present{};    // one bit for each of its nodes
    core::List<Entry> entries;  // by node

    bool Has(core::NodeId node) const { return (present & BitOf(node)) != 0; }
    std::ptrdiff_t PlaceOf(core::NodeId node) const { return std::popcount(present & (BitOf(node) - 1)); }
  };

  // `P` is Page or const Page.
  template <class P>
  class Iterator {
   public:
    using iterator_category = std::forward_iterator_tag;
    using difference_type = std::ptrdiff_t;
    using value_type = Entry;
    using reference = std::conditional_t<std::is_const_v<P>, const Entry&, Entry&>;
    using pointer = std::remove_reference_t<reference>*;

    Iterator() = default;
    Iterator(P* page, P* end, std::ptrdiff_t place) : page_(page), end_(end), place_(place) { SkipFinishedPages(); }

    reference operator*() const { return page_->entries.begin()[place_]; }
    pointer operator->() const { return &**this; }
    Iterator& operator++() { return *this = {page_, end_, place_ + 1}; }
    Iterator operator++(int) { return std::exchange(*this, std::next(*this)); }
    bool operator==(const Iterator&) const = default;

   private:
    void SkipFinishedPages() {
      for (; page_ != end_ && place_ == std::ssize(page_->entries); ++page_) place_ = 0;
    }

    P* page_ = nullptr;
    P* end_ = nullptr;
    std::ptrdiff_t place_ = 0;
  };

 public:
  NodeMap() = default;
  NodeMap(std::initializer_list<Entry> entries) {
    for (const auto& [node, value] : entries) (*this)[node] = value;
  }

  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  void clear() { *this = {}; }

  Iterator<Page> begin() { return At(pages_, 0, 0); }
  Iterator<Page> end() { return At(pages_, pages_.size(), 0); }
  Iterator<const Page> begin() const { return At(pages_, 0, 0); }
  Iterator<const Page> end() const { return At(pages_, pages_.size(), 0); }

  bool contains(core::NodeId node) const { return PageOf(node) < pages_.size() && pages_[PageOf(node)].Has(node); }
  std::size_t count(core::NodeId node) const { return contains(node) ? 1 : 0; }
  Iterator<Page> find(core::NodeId node) { return contains(node) ? At(pages_, node) : end(); }
  Iterator<const Page> find(core::NodeId node) const { return contains(node) ? At(pages_, node) : end(); }
  const V& at(core::NodeId node) const {
    CHECK(contains(node));
    return find(node)->second;
  }

  // Inserts V{} if the node is absent.
  V& operator[](core::NodeId node) {
    if (!contains(node)) Insert(node);
    return At(pages_, node)->second;
  }

  std::pair<Iterator<Page>, bool> emplace(core::NodeId node, V value) {
    const bool is_new = !contains(node);
    if (is_new) (*this)[node] = std::move(value);
    return {find(node), is_new};
  }
  std::size_t erase(core::NodeId node) {
    if (!contains(node)) return 0;
    Page& page = pages_[PageOf(node)];
    page.entries.erase(page.entries.begin() + page.PlaceOf(node));
    page.present &= ~BitOf(node);
    --size_;
    return 1;
  }

 private:
  static std::size_t PageOf(core::NodeId node) { return core::Number(node) / kPageSize; }
  static std::uint64_t BitOf(core::NodeId node) { return std::uint64_t{1} << core::Number(node) % kPageSize; }

  template <class Pages>
  static auto At(Pages& pages, std::size_t page, std::ptrdiff_t place) {
    using P = std::remove_pointer_t<decltype(pages.data())>;
    return Iterator<P>(pages.data() + page, pages.data() + pages.size(), place);
  }
  template <class Pages>
  static auto At(Pages& pages, core::NodeId node) {
    return At(pages, PageOf(node), pages[PageOf(node)].PlaceOf(node));
  }

  void Insert(core::NodeId node) {
    if (PageOf(node) >= pages_.size()) pages_.resize(PageOf(node) + 1);
    Page& page = pages_[PageOf(node)];
    page.entries.insert(page.entries.begin() + page.PlaceOf(node), Entry{node, V{}});
    page.present |= BitOf(node);
    ++size_;
  }

  core::List<Page> pages_;
  std::size_t size_ = 0;
};

}  // namespace convergence::inline shipped
