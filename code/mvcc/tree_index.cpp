// A B+ tree with copy-on-write nodes. Tested by mvcc/tree_index_test.cpp.
#include "mvcc/tree_index.hpp"

#include <algorithm>
#include <vector>

#include "base/check.hpp"
#include "mvcc/key_heads.hpp"

namespace mvcc {
namespace {

constexpr std::size_t kMaxNodeSize = 64;  // entries of a leaf, or children of a branch

template <class T>
std::vector<T> takeFrom(std::vector<T>& items, std::ptrdiff_t first) {
  std::vector<T> taken(std::make_move_iterator(items.begin() + first),
                       std::make_move_iterator(items.end()));
  items.erase(items.begin() + first, items.end());
  items.shrink_to_fit();  // keys that arrive in order would leave each node half empty
  return taken;
}

}  // namespace

// A leaf has only entries. A branch has children, and one separator between each two of
// them: the keys below children[i] are less than separators[i], and the keys below
// children[i + 1] are not.
struct TreeIndex::Node {
  std::vector<Entry> entries;
  std::vector<std::string> separators;
  std::vector<std::shared_ptr<Node>> children;
  KeyHeads<kMaxNodeSize> heads;  // of the entries or the separators

  bool isLeaf() const { return children.empty(); }
  std::size_t size() const { return entries.size() + children.size(); }

  auto keyAt() const {
    return [this](std::ptrdiff_t i) -> std::string_view {
      return isLeaf() ? entries.begin()[i].first : separators.begin()[i];
    };
  }

  std::ptrdiff_t childFor(std::string_view key) const {
    const auto [first, end] = heads.candidates(key);
    const auto all = separators.begin();
    return std::upper_bound(all + first, all + end, key) - all;
  }

  std::ptrdiff_t entryFor(std::string_view key) const {
    const auto isLess = [key](const Entry& each) { return each.first < key; };
    const auto [first, end] = heads.candidates(key);
    const auto all = entries.begin();
    return std::partition_point(all + first, all + end, isLess) - all;
  }

  Entry& findOrInsert(std::string_view key) {
    const std::ptrdiff_t i = entryFor(key);
    if (i == std::ssize(entries) || entries.begin()[i].first != key) {
      entries.emplace(entries.begin() + i, key, KeyIndex());
      heads.insert(i, keyAt());
    }
    return entries.begin()[i];
  }

  // Moves the upper half of a full child, which must be private, to a new child.
  void splitChild(std::ptrdiff_t i) {
    constexpr std::ptrdiff_t kHalf = kMaxNodeSize / 2;
    Node& left = *children.begin()[i];
    auto right = std::make_shared<Node>();
    if (left.isLeaf()) {
      right->entries = takeFrom(left.entries, kHalf);
      separators.insert(separators.begin() + i, right->entries.front().first);
    } else {
      right->children = takeFrom(left.children, kHalf);
      right->separators = takeFrom(left.separators, kHalf);
      separators.insert(separators.begin() + i, std::move(left.separators.back()));
      left.separators.pop_back();
    }
    for (Node* half : {&left, right.get()}) {
      half->heads.assign(std::ssize(half->entries) + std::ssize(half->separators),
                         half->keyAt());
    }
    heads.insert(i, keyAt());
    children.insert(children.begin() + i + 1, std::move(right));
  }
};

// Another thread may have read the node just before it released its reference, and
// use_count() alone does not order our writes after those reads. Releasing a reference
// does, so the count is taken through a temporary second reference.
TreeIndex::Node& TreeIndex::makePrivate(std::shared_ptr<Node>& node) {
  const bool isShared = std::shared_ptr<Node>(node).use_count() > 2;
  if (isShared) node = std::make_shared<Node>(*node);
  return *node;
}

// A full node is split on the way down, so its parent always has space for a new child.
KeyIndex& TreeIndex::operator[](std::string_view key) {
  if (!root_) root_ = std::make_shared<Node>();
  if (root_->size() == kMaxNodeSize) {
    auto parent = std::make_shared<Node>();
    parent->children.push_back(std::move(root_));
    root_ = std::move(parent);
  }
  Node* node = &makePrivate(root_);
  while (!node->isLeaf()) {
    const std::ptrdiff_t i = node->childFor(key);
    Node& child = makePrivate(node->children.begin()[i]);
    if (child.size() < kMaxNodeSize) {
      node = &child;
      continue;
    }
    node->splitChild(i);
    node = node->children.begin()[node->childFor(key)].get();
  }
  return node->findOrInsert(key).second;
}

void TreeIndex::erase(std::string_view key) {
  RAFT_CHECK(root_ != nullptr, "only a key that is in the index is erased");
  eraseBelow(makePrivate(root_), key);
  if (root_->size() == 0) root_.reset();
}

void TreeIndex::eraseBelow(Node& node, std::string_view key) {
  if (node.isLeaf()) {
    std::vector<Entry>& entries = node.entries;
    const auto entry = entries.begin() + node.entryFor(key);
    RAFT_CHECK(entry != entries.end() && entry->first == key,
               "only a key that is in the index is erased");
    node.heads.erase(entry - entries.begin());
    entries.erase(entry);
    if (entries.size() < entries.capacity() / 4) entries.shrink_to_fit();
    return;
  }
  const std::ptrdiff_t i = node.childFor(key);
  Node& child = makePrivate(node.children.begin()[i]);
  eraseBelow(child, key);
  if (child.size() > 0) return;
  node.children.erase(node.children.begin() + i);
  if (node.separators.empty()) return;
  const std::ptrdiff_t separator = i > 0 ? i - 1 : 0;
  node.heads.erase(separator);
  node.separators.erase(node.separators.begin() + separator);
}

TreeIndex::Iterator TreeIndex::seek(const Node& node, std::string_view key,
                                    bool skipsEqual) const {
  if (node.isLeaf()) {
    auto entry = node.entries.begin() + node.entryFor(key);
    if (skipsEqual && entry != node.entries.end() && entry->first == key) ++entry;
    if (entry == node.entries.end()) return end();
    return {this, &*entry, &node.entries.back()};
  }
  // If all keys below the first child are too small, the next child has the result.
  auto child = node.children.begin() + node.childFor(key);
  for (; child != node.children.end(); ++child) {
    const Iterator found = seek(**child, key, skipsEqual);
    if (found != end()) return found;
  }
  return end();
}

TreeIndex::Iterator TreeIndex::lower_bound(std::string_view key) const {
  return root_ ? seek(*root_, key, false) : end();
}

TreeIndex::Iterator TreeIndex::find(std::string_view key) const {
  const Iterator found = lower_bound(key);
  return found != end() && found->first == key ? found : end();
}

// A leaf may belong to several trees, so it cannot point to its successor.
TreeIndex::Iterator& TreeIndex::Iterator::operator++() {
  if (entry == lastOfLeaf) return *this = tree->seek(*tree->root_, entry->first, true);
  ++entry;
  return *this;
}

}  // namespace mvcc
