// Builds B+ trees from the leaves up. Tested by bolt/bolt_test.cpp.
#include "bolt/writer.hpp"

#include <utility>

#include "base/check.hpp"

namespace bolt {
namespace {

constexpr std::size_t kAtATime = 1U << 20U;  // bytes buffered before each write

std::uint32_t narrow(std::size_t size) {
  return static_cast<std::uint32_t>(size);
}

}  // namespace

std::size_t Writer::sizeOf(const Element& element) {
  return kElement + element.key.size() + element.value.size();
}

std::string Writer::pageOf(PageId id, Kind kind, const Elements& elements) {
  std::size_t size = sizeof(Page);
  for (const Element& each : elements) size += sizeOf(each);
  std::string page(bytesOf(Page{.id = id,
                                .kind = kind,
                                .count = static_cast<std::uint16_t>(elements.size()),
                                .overflow = narrow((size - 1) / kPageSize)}));
  page.reserve(size);
  std::size_t keyAt = sizeof(Page) + elements.size() * kElement;
  for (const auto& [key, value, child, isBucket] : elements) {
    const std::uint32_t pos = narrow(keyAt - page.size());
    const Leaf leaf{isBucket ? 1U : 0U, pos, narrow(key.size()), narrow(value.size())};
    const Branch branch{pos, narrow(key.size()), child};
    page += kind == Kind::Leaf ? bytesOf(leaf) : bytesOf(branch);
    keyAt += key.size() + value.size();
  }
  for (const Element& each : elements) page.append(each.key).append(each.value);
  return page;
}

// Writes one page and returns the element that its parent branch needs.
Writer::Element Writer::write(Kind kind, const Elements& elements) {
  const PageId id = next_;
  const std::string page = pageOf(id, kind, elements);
  const std::size_t pages = (page.size() + kPageSize - 1) / kPageSize;
  unwritten_.append(page).append(pages * kPageSize - page.size(), '\0');
  next_ += pages;
  if (unwritten_.size() >= kAtATime) flush();
  return {.key = elements.empty() ? "" : elements.front().key, .page = id};
}

void Writer::flush() {
  if (!error_) error_ = file_.write(next_ * kPageSize - unwritten_.size(), unwritten_);
  unwritten_.clear();
}

void Writer::add(std::string key, std::string value) {
  put({.key = std::move(key), .value = std::move(value)});
}

void Writer::put(Element element) {
  RAFT_CHECK(element.key > (leaf_.empty() ? "" : std::string_view(leaf_.back().key)),
             "keys come in their order");
  if (!leaf_.empty() && leafSize_ + sizeOf(element) > kPageSize) {
    leaves_.push_back(write(Kind::Leaf, std::exchange(leaf_, {})));
    leafSize_ = sizeof(Page);
  }
  leafSize_ += sizeOf(element);
  leaf_.push_back(std::move(element));
}

// Writes one level of branch pages. bbolt panics when it deletes under a branch with only
// one child, so the last child joins the previous branch even if that branch overflows.
Writer::Elements Writer::branchesOver(const Elements& children) {
  Elements branches;
  Elements branch;
  std::size_t size = sizeof(Page);
  for (const Element& child : children) {
    const bool mayBegin = branch.size() >= 2 && &child != &children.back();
    if (mayBegin && size + sizeOf(child) > kPageSize) {
      branches.push_back(write(Kind::Branch, std::exchange(branch, {})));
      size = sizeof(Page);
    }
    size += sizeOf(child);
    branch.push_back(child);
  }
  branches.push_back(write(Kind::Branch, branch));
  return branches;
}

PageId Writer::endTree() {
  Elements level = std::exchange(leaves_, {});
  level.push_back(write(Kind::Leaf, leaf_));
  while (level.size() > 1) level = branchesOver(level);
  return level.front().page;
}

void Writer::endBucket(const std::string& name) {
  const bool isSmall = leaves_.empty() && leafSize_ <= kPageSize / 4;
  std::string& value = roots_[name];
  value = bytesOf(Bucket{.root = isSmall ? 0 : endTree()});
  if (isSmall) value += pageOf(0, Kind::Leaf, leaf_);
  leaf_.clear();
  leafSize_ = sizeof(Page);
}

Error Writer::finish() {
  RAFT_CHECK(leaf_.empty(), "every key is in a bucket");
  for (const auto& [name, root] : roots_) {
    put({.key = name, .value = root, .isBucket = true});
  }
  Meta meta{.pageSize = kPageSize, .root = {.root = endTree()}, .freelist = 2};
  meta.pages = next_;
  flush();

  std::string head;
  for (PageId id = 0; id < kFirst; ++id) {
    const Kind kind = id == meta.freelist ? Kind::Freelist : Kind::Meta;
    head += bytesOf(Page{.id = id, .kind = kind});
    meta.txid = id;
    meta.checksum = checksumOf(meta);
    if (kind == Kind::Meta) head += bytesOf(meta);
    head.resize((id + 1) * kPageSize);
  }
  return error_ ? error_ : file_.write(0, head);
}

}  // namespace bolt
