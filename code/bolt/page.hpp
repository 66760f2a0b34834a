// Pages: what etcd's database file consists of, byte by byte.
//
//   page 0, 1   two metas; the newer one that is whole says where the root is
//   the root    a tree of buckets, by their names
//   a bucket    a tree of keys: branches lead to leaves, and leaves have the values
//
//   | Page | element | element | ... | key value | key value | ...      one page
//              └─────────│─── pos ────┘           │
//                        └─────────── pos ────────┘
//
// What is too long for a page goes on in the next ones, which have no head: `overflow`
// says how many. A small bucket has no page of its own: its leaf lies in the root's,
// where the value would be.
//
// The library is bbolt; internal/common there has these structs. It writes them as they
// lie in memory, so a file is of the machine's kind. Tested by bolt/bolt_test.cpp.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string_view>

namespace bolt {

static_assert(std::endian::native == std::endian::little, "as nearly all machines are");

using PageId = std::uint64_t;  ///< page n begins at n times the size of a page

/// What a page is.
enum class Kind : std::uint16_t { Branch = 1, Leaf = 2, Meta = 4, Freelist = 16 };

/// The head of every page.
struct Page {
  PageId id = 0;  ///< its own, so that it is noticed in the wrong place
  Kind kind = Kind::Leaf;
  std::uint16_t count = 0;  ///< of elements
  std::uint32_t overflow = 0;
};

/// A branch's element: all keys from this one on are below that page.
struct Branch {
  std::uint32_t pos = 0;  ///< of the key, counted from this element
  std::uint32_t keySize = 0;
  PageId page = 0;
};

/// A leaf's element. The value stands behind the key.
struct Leaf {
  std::uint32_t isBucket = 0;  ///< then the value begins with a Bucket
  std::uint32_t pos = 0;
  std::uint32_t keySize = 0;
  std::uint32_t valueSize = 0;
};

/// Where a bucket's tree is.
struct Bucket {
  PageId root = 0;  ///< 0: its leaf follows
  std::uint64_t sequence = 0;
};

/// What stands on the pages 0 and 1, behind their heads.
struct Meta {
  std::uint32_t magic = 0xed0cdaed;
  std::uint32_t version = 2;
  std::uint32_t pageSize = 0;
  std::uint32_t flags = 0;
  Bucket root = {};
  PageId freelist = 0;
  PageId pages = 0;        ///< that the file has
  std::uint64_t txid = 0;  ///< counts the changes of the file
  std::uint64_t checksum = 0;
};

inline constexpr std::size_t kElement = 16;  ///< bytes, of either kind
static_assert(sizeof(Page) == 16 && sizeof(Meta) == 64 && sizeof(Bucket) == 16);
static_assert(sizeof(Branch) == kElement && sizeof(Leaf) == kElement);

/// One of these structs as the file has it.
template <class T>
std::string_view bytesOf(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof(T)};
}

/// And back; nothing, if the bytes end before it does.
template <class T>
std::optional<T> structAt(std::string_view bytes, std::size_t at) {
  if (at > bytes.size() || bytes.size() - at < sizeof(T)) return std::nullopt;
  T value;
  std::memcpy(static_cast<void*>(&value), bytes.data() + at, sizeof(T));
  return value;
}

/// FNV-1a of all that stands before the checksum. No other page has a sum.
inline std::uint64_t checksumOf(const Meta& meta) {
  std::uint64_t sum = 0xcbf29ce484222325;
  for (const char byte : bytesOf(meta).substr(0, offsetof(Meta, checksum))) {
    sum = (sum ^ static_cast<unsigned char>(byte)) * 0x100000001b3;
  }
  return sum;
}

}  // namespace bolt
