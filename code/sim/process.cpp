// Tested by sim/process_test.cpp.
#include "sim/process.hpp"

#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "server/recovery/recovery.hpp"

namespace sim {

using base::text;
using raftpb::ConfChangeType;

server::MemberInfo infoOf(raft::NodeId id) {
  return {.id = id, .name = text("m", id), .peerUrls = {text("http://m", id)}};
}

#if STAGE >= DATABASE_FILE
#else
snap::WriteState StoreInAFile::saveFile() const {
  return [state = store_.save()](fs::File& file) { return file.write(0, state); };
}

server::Error StoreInAFile::restoreFile(const fs::File& state) {
  const auto size = state.size();
  if (!size) return size.error();
  const auto bytes = state.read(0, *size);
  if (!bytes) return bytes.error();
  store_.restore(*bytes);
  return {};
}

#endif
Process::Process(raft::NodeId id, server::Limits limits, bool hasFile)
    : id_(id), limits_(limits), hasFile_(hasFile) {
  limits_.aside = this;
}

void Process::begin(const std::vector<raft::NodeId>& voters, raft::Index index) {
  Memory first(hasFile_);
  raftpb::Snapshot snapshot{.metadata = {.index = index, .term = 1}};
  for (const raft::NodeId id : voters) {
    const std::string info = toJson(infoOf(id));
    first.cluster.apply(
        {.changes = {{ConfChangeType::ConfChangeAddNode, id}}, .context = info});
  }
  snapshot.metadata.confState.voters = voters;
  snapshot.data = first.state.save();
  auto storage =
      snap::DiskStorage::create(disk, text("member ", id_), limits_.segmentSize);
  RAFT_CHECK(storage && !storage->save({.term = 1, .commit = index}, {}, snapshot),
             "a new disk takes everything");
}

server::Error Process::start(std::chrono::milliseconds now) {
  auto found = server::diagnose(disk, id_, limits_.segmentSize);
  if (!found) return found.error();
  const server::Error refusal = server::repair(disk, *found, limits_.segmentSize, {});
  if (refusal) return refusal;
  memory_ = std::make_unique<Memory>(hasFile_);
  auto member =
      server::openDiagnosed(disk, *std::move(found), id_, memory_->state, limits_);
  if (!member) {
    stop();
    return member.error();
  }
  memory_->member = *std::move(member);
  auto driver = server::Driver::open(*memory_->member, memory_->cluster, memory_->state,
                                     limits_, hooks, now);
  if (!driver) {
    stop();
    return driver.error();
  }
  memory_->driver = *std::move(driver);
  log_ = memory_->member->config().storage;
  return {};
}

void Process::stop() {
  memory_.reset();
}

// Destroying the returned handle cancels the work, so a stopped process writes nothing.
std::shared_ptr<void> Process::begin(std::function<void()> work) {
  work_ = std::move(work);
  return {this, [](Process* self) { self->work_ = nullptr; }};
}

bool Process::writeAside() {
  if (!work_) return false;
  std::exchange(work_, nullptr)();
  return true;
}

}  // namespace sim
