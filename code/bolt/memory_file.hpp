// MemoryFile: a file stored in a string, so that callers can inspect or corrupt its
// bytes.
#pragma once

#include <algorithm>
#include <string>
#include <utility>

#include "fs/directory.hpp"

namespace bolt {

/// An in-memory file whose operations never fail. It does not simulate power cuts.
struct MemoryFile final : fs::File {
  explicit MemoryFile(std::string content = {}) : bytes(std::move(content)) {}

  fs::Result<std::uint64_t> size() const override { return bytes.size(); }
  fs::Result<std::string> read(std::uint64_t at, std::size_t most) const override {
    return at < bytes.size() ? bytes.substr(static_cast<std::size_t>(at), most) : "";
  }
  fs::Error write(std::uint64_t at, std::string_view more) override {
    const auto begin = static_cast<std::size_t>(at);
    bytes.resize(std::max(bytes.size(), begin + more.size()));
    more.copy(bytes.data() + begin, more.size());
    return {};
  }
  fs::Error resize(std::uint64_t size) override {
    bytes.resize(static_cast<std::size_t>(size));
    return {};
  }
  fs::Error sync() override { return {}; }

  std::string bytes;  ///< The file's contents.
};

}  // namespace bolt
