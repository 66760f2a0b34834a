// Writes a node's files, and checks them after a power cut. Tested by sim/files_test.cpp.
#include "sim/files.hpp"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/check.hpp"
#include "base/random.hpp"
#include "base/text.hpp"
#include "server/storage/member.hpp"
#if STAGE >= SERVER
#include "server/recovery/recovery.hpp"
#endif

namespace sim {

using base::text;
using raft::Index;
using raft::MemoryStorage;
using raft::Term;
using raftpb::Entries;
using raftpb::HardState;

namespace {

constexpr std::uint64_t kSegment = 512;  // bytes; small, so that some logs span files
constexpr raft::NodeId kOwner = 1;       // the member ID on every simulated disk

// An empty state machine, because the simulator applies entries itself.
class NoApplication final : public server::Application {
 public:
  void apply(const raftpb::Entry&) override {}
  std::string save() const override { return ""; }
  void restore(std::string_view) override {}
};

// The log that a member starts with.
base::Result<MemoryStorage> logOn(fs::Directory& disk) {
#if STAGE >= SERVER
  if (const auto refusal = server::recover(disk, kOwner, kSegment, {})) return refusal;
#endif
  NoApplication application;
  const auto member =
      server::Member::open(disk, kOwner, application, {.segmentSize = kSegment});
  if (!member) return member.error();
  const auto found = member->config().storage;
  MemoryStorage log;
  std::ignore = log.applySnapshot(*found->snapshot());  // an empty log accepts any
  log.setHardState(found->initialState().hardState);
  const Index end = found->lastIndex() + 1;
  if (found->firstIndex() < end) {
    log.append(*found->entries(found->firstIndex(), end, raft::kNoLimit));
  }
  return log;
}

// Returns the hard state, with a term that is at least the term of the snapshot.
HardState stateOf(const MemoryStorage& told) {
  HardState state = told.initialState().hardState;
  state.term = std::max(state.term, told.snapshot()->metadata.term);
  return state;
}

bool isSameVote(const HardState& a, const HardState& b) {
  return a.term == b.term && a.vote == b.vote;
}

bool has(const Entries& entries, const raftpb::Entry& entry) {
  return std::ranges::find(entries, entry) != entries.end();
}

bool has(const MemoryStorage& told, const raftpb::Entry& entry) {
  if (entry.index < told.firstIndex() || entry.index > told.lastIndex()) return false;
  return has(*told.entries(entry.index, entry.index + 1, raft::kNoLimit), entry);
}

// Checks that the recovered data is the old contents of the disk, plus at most a prefix
// of the interrupted write `next`. Returns a description of the violation, or "".
std::string contradiction(const snap::Found& found, const MemoryStorage& told,
                          const Write& next) {
  const HardState had = stateOf(told);
  const bool isNext = next.state != HardState() && isSameVote(found.state, next.state);
  // If entries survived without their hard state, a member adopts their term.
  const Term last = found.entries.empty() ? 0 : found.entries.back().term;
  const bool isTaken = last > had.term && isSameVote(found.state, {.term = last});
  if (!isSameVote(found.state, had) && !isNext && !isTaken) {
    return text("finds term ", found.state.term, " and a vote for ", found.state.vote,
                "; it had term ", had.term, " and ", had.vote);
  }
  for (const raftpb::Entry& entry : found.entries) {
    const bool isCompacted = entry.index < told.firstIndex();
    if (isCompacted || has(told, entry) || has(next.entries, entry)) continue;
    return text("finds entry ", entry.index, " of term ", entry.term, ", never written");
  }
  const Index begin = found.snapshot.metadata.index;
  if (next.snapshot && begin == next.snapshot->metadata.index) return "";
  const bool isBegun = !next.entries.empty() && has(found.entries, next.entries.front());
  const Index owed = isBegun ? next.entries.front().index : told.lastIndex();
  const Index end = found.entries.empty() ? begin : found.entries.back().index;
  return end >= owed ? "" : text("finds entries up to ", end, " of ", owed);
}

}  // namespace

void Files::begin(const MemoryStorage& told) {
  applied_ = 0;
  storage_.reset();
  disk_ = std::make_unique<fs::MemoryDisk>();
  storage_ = *snap::DiskStorage::create(*disk_, text("member ", kOwner), kSegment);
  const auto snapshot = std::make_shared<raftpb::Snapshot>(*told.snapshot());
  const Index from = std::max(told.firstIndex(), snapshot->metadata.index + 1);
  const Index end = told.lastIndex() + 1;
  const Entries entries =
      from < end ? *told.entries(from, end, raft::kNoLimit) : Entries();
  save({stateOf(told), entries, snapshot});
}

void Files::save(const Write& write) {
  const raftpb::Snapshot snapshot = write.snapshot ? *write.snapshot : raftpb::Snapshot();
  applied_ = std::max(applied_, snapshot.metadata.index);
  HardState state = write.state;
  if (state != HardState()) state.commit = std::max(state.commit, applied_);
  const auto error = storage_->save(state, write.entries, snapshot);
  RAFT_CHECK(!error, "a disk in memory takes everything");
}

// A disk tears a write at a sector boundary, which is rarely between two records. To make
// that case frequent, this function writes a random prefix of the entries first.
Write Files::begun(const Write& next, base::Random& random) {
  if (next.snapshot) return next;
  const auto size = static_cast<std::uint32_t>(next.entries.size());
  const auto place = next.entries.begin() + random.below(size + 1);
  save({.entries = Entries(next.entries.begin(), place)});
  return {.state = next.state, .entries = Entries(place, next.entries.end())};
}

std::string Files::powerCut(MemoryStorage& told, const Write& next,
                            std::uint64_t chance) {
  base::Random random(chance);
  const Write rest = begun(next, random);
  auto left = std::make_unique<fs::MemoryDisk>(disk_->powerCut(random));
  std::uint32_t moments = 1;  // picks uniformly among now and after each change
  disk_->afterEachChange([&] {
    if (random.below(++moments) == 0) *left = disk_->powerCut(random);
  });
  save(rest);

  storage_.reset();
  disk_ = std::move(left);
  const auto log = logOn(*disk_);
  if (!log) return "does not start: " + log.error().message();
  snap::Found found;
  storage_ = *snap::DiskStorage::open(*disk_, found, kSegment);
  const std::string wrong = contradiction(found, told, next);
  told = *log;
  applied_ = found.snapshot.metadata.index;
  save({.state = told.initialState().hardState});  // as a recovering member does
  return wrong;
}

}  // namespace sim
