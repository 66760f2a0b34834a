// `Core` is the driver's interface to your Raft. From the stage READY on, it is your
// RawNode. For earlier stages, this file supplies the few calls that the driver needs.
#pragma once

#if __has_include("raft/rawnode.hpp")
#include "raft/rawnode.hpp"

namespace driver {
using Core = raft::RawNode;
}

#else
#include <tuple>
#include <utility>
#include <vector>

#include "raft/raft.hpp"

namespace driver {

class Core : public raft::Raft {
 public:
  using Raft::Raft;

  base::Error campaign() { return step({.type = raftpb::MessageType::MsgHup}); }

  base::Error propose(base::Bytes data) {
    return step({.type = raftpb::MessageType::MsgProp,
                 .from = id(),
                 .entries = {{.data = std::move(data)}}});
  }

  bool hasReady() const {
    return softState() != softState_ || hardState() != hardState_ || !msgs().empty() ||
           !msgsAfterAppend().empty() || raftLog().hasNextUnstableEnts() ||
           raftLog().hasNextCommittedEnts(false);
  }

  /// Returns what the driver must save, send and apply.
  raft::Ready ready() {
    softState_ = softState();
    hardState_ = hardState();
    raft::Ready rd{.softState = softState_,
                   .hardState = hardState_,
                   .entries = raftLog().nextUnstableEnts(),
                   .committedEntries = raftLog().nextCommittedEnts(false),
                   .messages = std::exchange(msgs(), {})};
    raftLog().acceptUnstable();
    for (const raftpb::Message& m : std::exchange(msgsAfterAppend(), {})) {
      auto& queue = m.to == id() ? toSelf_ : rd.messages;
      queue.push_back(m);
    }
    return rd;
  }

  /// Reports that `rd` is done. Only now does the node count its own vote or entries.
  void advance(const raft::Ready& rd) {
    if (!rd.entries.empty()) raftLog().stableTo(raft::entryId(rd.entries.back()));
    if (!rd.committedEntries.empty())
      raftLog().appliedTo(rd.committedEntries.back().index, 0);
    for (const raftpb::Message& m : std::exchange(toSelf_, {})) std::ignore = step(m);
  }

 private:
  raft::SoftState softState_;  // as of the last Ready
  raft::HardState hardState_;
  std::vector<raftpb::Message> toSelf_;
};

}  // namespace driver
#endif
