// ReadState: the result of a ReadIndex request.
//
// The caller passes a context with the request and finds it again in the result, because
// results may arrive out of order, late or never. The read is linearizable once the
// application has applied all entries up to `index`.
//
// etcd: ReadState in read_only.go. Tested by raft/read_only_test.cpp.
#pragma once

#include "base/bytes.hpp"
#include "raft/util.hpp"

namespace raft {

/// The result of one call of RawNode::readIndex.
struct ReadState {
  Index index = 0;              ///< Apply up to this index before reading.
  base::Bytes requestCtx = {};  ///< The context that was passed to readIndex.

  bool operator==(const ReadState&) const = default;
};

}  // namespace raft
