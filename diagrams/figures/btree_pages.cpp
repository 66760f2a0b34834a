// Records the pages of a database file for every number of records, and the pages that a
// lookup of each revision visits, with intact and with damaged meta pages.
//
// bolt::readAll has no lookup because a member loads the whole file. lookUp() therefore
// follows the elements of the written pages itself, and checks its result with readAll.
#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "backend/database.hpp"
#include "bolt/memory_file.hpp"
#include "bolt/reader.hpp"
#include "bolt/writer.hpp"
#include "mvcc/store.hpp"
#include "recording.hpp"

namespace {

using bolt::Kind;
using bolt::PageId;
using figures::Json;

constexpr int kMaxRecords = 12;
constexpr std::size_t kValueBytes = 1200;  // three records fill a leaf

// An element of a page. `child` is a branch's child or a bucket's root, and otherwise 0.
struct Element {
  std::string key;
  PageId child = 0;
};

bolt::MemoryFile fileWith(int records) {
  mvcc::Store store;
  for (int i = 0; i < records; ++i) store.put("k", std::string(kValueBytes, 'x'));
  bolt::MemoryFile file;
  const base::Error error = backend::save({.keys = store.bucket()}, file);
  RAFT_CHECK(!error, "a file in memory can be written");
  return file;
}

std::string_view pageAt(const bolt::MemoryFile& file, PageId id) {
  return std::string_view(file.bytes).substr(id * bolt::kPageSize, bolt::kPageSize);
}

std::vector<Element> elementsOf(std::string_view page) {
  const bolt::Page head = *bolt::structAt<bolt::Page>(page, 0);
  std::vector<Element> elements;
  for (std::size_t i = 0; i < head.count; ++i) {
    const std::string_view rest = page.substr(sizeof(head) + i * bolt::kElement);
    if (head.kind == Kind::Branch) {
      const auto [pos, keySize, child] = *bolt::structAt<bolt::Branch>(rest, 0);
      elements.push_back({std::string(rest.substr(pos, keySize)), child});
      continue;
    }
    const auto [isBucket, pos, keySize, valueSize] = *bolt::structAt<bolt::Leaf>(rest, 0);
    const auto bucket = bolt::structAt<bolt::Bucket>(rest, pos + keySize);
    elements.push_back(
        {std::string(rest.substr(pos, keySize)), isBucket ? bucket->root : 0});
  }
  return elements;
}

Json describe(std::string_view page) {
  const Kind kind = bolt::structAt<bolt::Page>(page, 0)->kind;
  if (kind == Kind::Freelist) return Json::object({{"kind", "freelist"}});
  if (kind == Kind::Meta) {
    const bolt::Meta meta = *bolt::structAt<bolt::Meta>(page, sizeof(bolt::Page));
    return Json::object(
        {{"kind", "meta"}, {"txid", meta.txid}, {"root", meta.root.root}});
  }
  std::vector<Json> keys;
  std::vector<PageId> children;
  for (const auto& [key, child] : elementsOf(page)) {
    const auto decoded = mvcc::BucketKey::decode(key);
    keys.push_back(decoded ? Json(decoded->revision.main) : Json(key));
    if (child != 0) children.push_back(child);
  }
  return Json::object({{"kind", kind == Kind::Branch ? "branch" : "leaf"},
                       {"keys", keys},
                       {"children", children}});
}

Json lookUp(const bolt::MemoryFile& file, std::int64_t revision) {
  const auto meta = bolt::readMeta(file);
  if (!meta) return Json::object({{"error", meta.error().message()}});
  const std::string wanted = mvcc::BucketKey{.revision = {revision}}.encode();
  std::vector<PageId> path;
  Element element{.key = "", .child = meta->root.root};
  while (element.child != 0) {
    path.push_back(element.child);
    // Take the last element whose key is not greater. The root has only the bucket `key`.
    const std::vector<Element> elements = elementsOf(pageAt(file, element.child));
    const auto after = std::ranges::upper_bound(elements, wanted, {}, &Element::key);
    element = after == elements.begin() ? *after : *std::prev(after);
  }
  bool isInFile = false;
  const base::Error error = bolt::readAll(file, [&](auto, std::string_view key, auto) {
    isInFile |= key == wanted;
    return base::Error();
  });
  RAFT_CHECK(!error && isInFile == (element.key == wanted), "lookup and scan agree");
  return Json::object({{"txid", meta->txid}, {"path", path}, {"found", isInFile}});
}

}  // namespace

int main() {
  std::vector<Json> files;
  for (int records = 1; records <= kMaxRecords; ++records) {
    const bolt::MemoryFile file = fileWith(records);
    std::vector<Json> pages;
    for (PageId id = 0; id < bolt::readMeta(file)->pages; ++id) {
      pages.push_back(describe(pageAt(file, id)));
    }
    files.emplace_back(pages);
  }
  // `damaged` has one bit for each meta page.
  figures::record({{"records", figures::fromTo(1, kMaxRecords), 11},
                   {"lookup", figures::fromTo(2, kMaxRecords + 1), 9},
                   {"damaged", figures::fromTo(0, 0b11), 0}},
                  Json::object({{"files", files}}), [](const figures::Position& at) {
                    bolt::MemoryFile file = fileWith(at[0]);
                    for (const unsigned id : {0U, 1U}) {
                      if ((static_cast<unsigned>(at[2]) >> id & 1U) == 0) continue;
                      file.bytes[id * bolt::kPageSize + sizeof(bolt::Page) +
                                 offsetof(bolt::Meta, root)] ^= 1;
                    }
                    return lookUp(file, at[1]);
                  });
}
