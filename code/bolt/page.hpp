// The page layout of etcd's database file.
//
//   pages 0, 1   two meta pages; the newer valid one points to the root
//   the root     a B+ tree of buckets, keyed by name
//   a bucket     a B+ tree of keys: branch pages point to leaves, which hold the values
//
//   | Page | element | element | ... | key value | key value | ...      one page
//              └─────────│─── pos ────┘           │
//                        └─────────── pos ────────┘
//
// Data that does not fit in one page continues in `overflow` further pages, which have no
// header. A small bucket is inline: its leaf is stored as its value in the root tree.
//
// etcd uses the bbolt library, which defines these structs in internal/common. bbolt
// writes them in their memory layout, so a file has the byte order of its machine. Tested
// by bolt/bolt_test.cpp.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string_view>

namespace bolt {

static_assert(std::endian::native == std::endian::little, "as nearly all machines are");

using PageId = std::uint64_t;  ///< A page number: page n starts at n * the page size.

/// The type of a page.
enum class Kind : std::uint16_t { Branch = 1, Leaf = 2, Meta = 4, Freelist = 16 };

/// The header at the start of every page.
struct Page {
  PageId id = 0;  ///< The page's own number, which reveals a misplaced page.
  Kind kind = Kind::Leaf;
  std::uint16_t count = 0;  ///< The number of elements.
  std::uint32_t overflow = 0;
};

/// An element of a branch page. It points to the child page whose keys start at this
/// element's key.
struct Branch {
  std::uint32_t pos = 0;  ///< The key's offset in bytes from this element.
  std::uint32_t keySize = 0;
  PageId page = 0;
};

/// An element of a leaf page. The value is stored directly after the key.
struct Leaf {
  std::uint32_t isBucket = 0;  ///< Nonzero if the value starts with a Bucket.
  std::uint32_t pos = 0;
  std::uint32_t keySize = 0;
  std::uint32_t valueSize = 0;
};

/// The header of a bucket, which locates the bucket's tree.
struct Bucket {
  PageId root = 0;  ///< The root page, or 0 if an inline leaf follows.
  std::uint64_t sequence = 0;
};

/// The contents of the meta pages 0 and 1, after the page header.
struct Meta {
  std::uint32_t magic = 0xed0cdaed;
  std::uint32_t version = 2;
  std::uint32_t pageSize = 0;
  std::uint32_t flags = 0;
  Bucket root = {};
  PageId freelist = 0;
  PageId pages = 0;        ///< The number of pages in the file.
  std::uint64_t txid = 0;  ///< The transaction ID, which each commit increments.
  std::uint64_t checksum = 0;
};

inline constexpr std::size_t kElement = 16;  ///< Bytes per Branch or Leaf element.
static_assert(sizeof(Page) == 16 && sizeof(Meta) == 64 && sizeof(Bucket) == 16);
static_assert(sizeof(Branch) == kElement && sizeof(Leaf) == kElement);

/// Returns a view of the bytes of `value`, as they are stored in the file.
template <class T>
std::string_view bytesOf(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof(T)};
}

/// Reads a T at offset `at`. Returns nullopt if `bytes` is too short.
template <class T>
std::optional<T> structAt(std::string_view bytes, std::size_t at) {
  if (at > bytes.size() || bytes.size() - at < sizeof(T)) return std::nullopt;
  T value;
  std::memcpy(static_cast<void*>(&value), bytes.data() + at, sizeof(T));
  return value;
}

/// Returns the FNV-1a hash of the fields before `checksum`. Only meta pages have a
/// checksum.
inline std::uint64_t checksumOf(const Meta& meta) {
  std::uint64_t sum = 0xcbf29ce484222325;
  for (const char byte : bytesOf(meta).substr(0, offsetof(Meta, checksum))) {
    sum = (sum ^ static_cast<unsigned char>(byte)) * 0x100000001b3;
  }
  return sum;
}

}  // namespace bolt
