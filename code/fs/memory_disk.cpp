// The in-memory disk and its simulated power cuts. Tested by fs/memory_disk_test.cpp.
#include "fs/memory_disk.hpp"

#include <algorithm>
#include <utility>

namespace fs {
namespace {

constexpr std::size_t kAll = 10;       // up to this many steps, every subset is tried
constexpr std::size_t kSamples = 256;  // random subsets tried above kAll steps

Error refusal(std::errc why) {
  return std::make_error_code(why);
}

// Calls `visit` with subsets of n steps: every subset if n <= kAll, and otherwise every
// prefix, every subset that lacks one step, and kSamples random subsets.
void subsets(std::size_t n, const std::function<void(const std::vector<bool>&)>& visit) {
  std::vector<bool> survives(n);
  if (n <= kAll) {
    for (std::size_t bits = 0; bits < std::size_t{1} << n; ++bits) {
      for (std::size_t i = 0; i < n; ++i) survives[i] = (bits >> i & 1U) != 0;
      visit(survives);
    }
    return;
  }
  for (std::size_t one = 0; one <= n; ++one) {
    for (std::size_t i = 0; i < n; ++i) survives[i] = i < one;
    visit(survives);  // only the steps before `one` survive
    for (std::size_t i = 0; i < n; ++i) survives[i] = i != one;
    visit(survives);  // only step `one` is lost
  }
  base::Random random(n);
  for (std::size_t sample = 0; sample < kSamples; ++sample) {
    for (std::size_t i = 0; i < n; ++i) survives[i] = random.below(2) == 0;
    visit(survives);
  }
}

}  // namespace

// An open file on a MemoryDisk.
class MemoryDisk::Handle final : public File {
 public:
  Handle(std::shared_ptr<Inode> inode, std::shared_ptr<Power> power)
      : inode_(std::move(inode)), power_(std::move(power)) {
    inode_->isOpen = true;
  }
  ~Handle() override { inode_->isOpen = false; }
  Handle(const Handle&) = delete;
  Handle& operator=(const Handle&) = delete;

  Result<std::uint64_t> size() const override { return inode_->now.size(); }

  Result<std::string> read(std::uint64_t at, std::size_t most) const override {
    return at < inode_->now.size() ? inode_->now.substr(at, most) : std::string();
  }

  Error write(std::uint64_t at, std::string_view bytes) override {
    if (at + bytes.size() > inode_->now.size()) step({.at = at + bytes.size()});
    while (!bytes.empty()) {
      const std::uint64_t here =
          std::min<std::uint64_t>(bytes.size(), kSector - at % kSector);
      step({.at = at, .bytes = std::string(bytes.substr(0, here))});
      bytes.remove_prefix(here);
      at += here;
    }
    return {};
  }

  Error resize(std::uint64_t size) override {
    step({.at = size});
    return {};
  }

  Error sync() override {
    const std::vector<Step> steps = std::exchange(inode_->steps, {});
    if (std::exchange(power_->syncFails, false)) return refusal(std::errc::io_error);
    for (const Step& step : steps) take(step, inode_->stays);
    power_->call();
    return {};
  }

 private:
  void step(Step step) {
    take(step, inode_->now);
    inode_->steps.push_back(std::move(step));
    power_->call();
  }

  std::shared_ptr<Inode> inode_;
  std::shared_ptr<Power> power_;
};

// Applies one step to `content`. Bytes beyond the end of the file are dropped, because a
// write that extends a file survives only if the new length survives too.
void MemoryDisk::take(const Step& step, std::string& content) {
  if (step.bytes.empty()) return content.resize(step.at);
  if (step.at >= content.size()) return;
  const std::uint64_t fits =
      std::min<std::uint64_t>(step.bytes.size(), content.size() - step.at);
  content.replace(step.at, fits, step.bytes, 0, fits);
}

Result<std::vector<std::string>> MemoryDisk::names() const {
  std::vector<std::string> found;
  for (const auto& [name, inode] : names_.back()) found.push_back(name);
  return found;
}

Result<FilePtr> MemoryDisk::open(const std::string& name) {
  const auto found = names_.back().find(name);
  if (found == names_.back().end()) return refusal(std::errc::no_such_file_or_directory);
  if (found->second->isOpen) return refusal(std::errc::device_or_resource_busy);
  return FilePtr(std::make_unique<Handle>(found->second, power_));
}

// Records the directory's entries after a change. Earlier versions are kept until the
// next sync, because a power cut may restore any of them.
void MemoryDisk::change(Names names) {
  names_.push_back(std::move(names));
  power_->call();
}

Result<FilePtr> MemoryDisk::create(const std::string& name) {
  Names names = names_.back();
  if (names.contains(name)) return refusal(std::errc::file_exists);
  names[name] = std::make_shared<Inode>();
  change(std::move(names));
  return open(name);
}

Error MemoryDisk::rename(const std::string& from, const std::string& to) {
  Names names = names_.back();
  auto found = names.extract(from);
  if (!found) return refusal(std::errc::no_such_file_or_directory);
  names[to] = std::move(found.mapped());
  change(std::move(names));
  return {};
}

Error MemoryDisk::remove(const std::string& name) {
  Names names = names_.back();
  if (names.erase(name) == 0) return refusal(std::errc::no_such_file_or_directory);
  change(std::move(names));
  return {};
}

Error MemoryDisk::sync() {
  names_.erase(names_.begin(), names_.end() - 1);
  power_->call();
  return {};
}

std::size_t MemoryDisk::powerCuts(const std::function<void(MemoryDisk&)>& visit) const {
  std::size_t cuts = 0;
  for (const Names& names : names_) {
    std::size_t steps = 0;
    for (const auto& [name, inode] : names) steps += inode->steps.size();
    subsets(steps, [&](const std::vector<bool>& survives) {
      MemoryDisk after = left(names, survives);
      visit(after);
      ++cuts;
    });
  }
  return cuts;
}

MemoryDisk MemoryDisk::powerCut(base::Random& random) const {
  const Names& names = names_[random.below(static_cast<std::uint32_t>(names_.size()))];
  std::vector<bool> survives;
  for (const auto& [name, inode] : names) {
    for (std::size_t n = inode->steps.size(); n > 0; --n) {
      survives.push_back(random.below(2) == 0);
    }
  }
  return left(names, survives);
}

MemoryDisk MemoryDisk::left(const Names& names, const std::vector<bool>& survives) {
  MemoryDisk disk;
  std::size_t number = 0;
  for (const auto& [name, inode] : names) {
    std::string content = inode->stays;
    for (const Step& step : inode->steps) {
      if (survives[number++]) take(step, content);
    }
    disk.names_.back()[name] =
        std::make_shared<Inode>(Inode{content, content, {}, false});
  }
  return disk;
}

}  // namespace fs
