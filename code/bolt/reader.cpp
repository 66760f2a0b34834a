// Traverses the B+ trees of a database file. Tested by bolt/bolt_test.cpp.
#include "bolt/reader.hpp"

#include <optional>

namespace bolt {
namespace {

constexpr std::uint32_t kSmallestPage = 1024;
constexpr std::uint32_t kLargestPage = 65'536;
constexpr int kHighestTree = 64;  // enough, as a branch has at least two children

std::optional<Meta> wholeMeta(std::string_view page) {
  const auto meta = structAt<Meta>(page, sizeof(Page));
  if (!meta || meta->checksum != checksumOf(*meta)) return std::nullopt;
  const bool isKnown = meta->magic == Meta().magic && meta->version == Meta().version &&
                       meta->pageSize >= kSmallestPage && meta->pageSize <= kLargestPage;
  return isKnown ? meta : std::nullopt;
}

class Walk {
 public:
  using Take =
      std::function<Error(bool isBucket, std::string_view key, std::string_view value)>;

  Walk(const fs::File& file, const Meta& meta)
      : file_(file), meta_(meta), unread_(meta.pages) {}

  // Visits a bucket's keys. `rest`, the bytes after its header, holds an inline leaf.
  Error bucket(const Bucket& where, std::string_view rest, const Take& take) {
    std::string last;
    const Take inOrder = [&](bool isBucket, std::string_view key,
                             std::string_view value) {
      if (key <= last) return Error(Errc::Damaged);
      last = key;
      return take(isBucket, key, value);
    };
    return where.root == 0 ? elements(rest, 0, inOrder) : page(where.root, 0, inOrder);
  }

 private:
  // Visits a page's subtree. Each page occurs only once in a valid file, so reading more
  // pages than the file has proves a cycle.
  Error page(PageId id, int depth, const Take& take) {
    if (id >= meta_.pages || depth > kHighestTree) return Errc::Damaged;
    Result<std::string> bytes = file_.read(id * meta_.pageSize, meta_.pageSize);
    if (!bytes) return bytes.error();
    const auto head = structAt<Page>(*bytes, 0);
    if (!head || head->id != id || head->overflow >= unread_) return Errc::Damaged;
    const std::size_t pages = std::size_t{head->overflow} + 1;
    unread_ -= pages;
    if (pages > 1) {
      const auto rest =
          file_.read((id + 1) * meta_.pageSize, (pages - 1) * meta_.pageSize);
      if (!rest) return rest.error();
      *bytes += *rest;
    }
    return elements(*bytes, depth, take);
  }

  Error elements(std::string_view bytes, int depth, const Take& take) {
    const auto head = structAt<Page>(bytes, 0);
    if (!head || (head->kind != Kind::Branch && head->kind != Kind::Leaf)) {
      return Errc::Damaged;
    }
    for (std::size_t i = 0; i < head->count; ++i) {
      const std::size_t at = sizeof(Page) + i * kElement;
      const auto branch = structAt<Branch>(bytes, at);
      if (!branch) return Errc::Damaged;
      const Error error = head->kind == Kind::Leaf ? leaf(bytes.substr(at), take)
                                                   : page(branch->page, depth + 1, take);
      if (error) return error;
    }
    return {};
  }

  static Error leaf(std::string_view bytes, const Take& take) {
    const auto [isBucket, pos, keySize, valueSize] = *structAt<Leaf>(bytes, 0);
    if (std::uint64_t{pos} + keySize + valueSize > bytes.size()) return Errc::Damaged;
    bytes.remove_prefix(pos);
    return take(isBucket != 0, bytes.substr(0, keySize),
                bytes.substr(keySize, valueSize));
  }

  const fs::File& file_;
  const Meta meta_;
  PageId unread_;
};

}  // namespace

// The second meta page's offset is the page size, which only a meta page records. If the
// first is invalid, every possible page size is tried.
Result<Meta> readMeta(const fs::File& file) {
  std::optional<Meta> newest;
  for (std::uint32_t at = 0; at <= kLargestPage; at = at == 0 ? kSmallestPage : 2 * at) {
    if (newest && at != newest->pageSize) continue;
    const Result<std::string> page = file.read(at, sizeof(Page) + sizeof(Meta));
    if (!page) return page.error();
    const std::optional<Meta> meta = wholeMeta(*page);
    if (!meta || (at != 0 && at != meta->pageSize)) continue;
    if (!newest || meta->txid > newest->txid) newest = meta;
  }
  if (!newest) return Error(Errc::Invalid);
  return *newest;
}

Error readAll(const fs::File& file, const Visit& visit) {
  const Result<Meta> meta = readMeta(file);
  if (!meta) return meta.error();
  const Result<std::uint64_t> size = file.size();
  if (!size) return size.error();
  if (meta->pages > *size / meta->pageSize) return Errc::Damaged;

  Walk walk(file, *meta);
  const auto open = [&](bool isBucket, std::string_view name, std::string_view value) {
    const auto where = structAt<Bucket>(value, 0);
    if (!isBucket || !where) return Error(Errc::Damaged);
    const auto show = [&](bool isInner, std::string_view key, std::string_view its) {
      return isInner ? Errc::Unknown : visit(name, key, its);  // etcd never nests buckets
    };
    return walk.bucket(*where, value.substr(sizeof(Bucket)), show);
  };
  return walk.bucket(meta->root, {}, open);
}

}  // namespace bolt
