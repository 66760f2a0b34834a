// Heap: an allocator whose memory lasts for one run of an explored program.
//
// Each thread allocates sequentially from its own region, so an address depends only on
// that thread's allocations and not on the schedule. Replay needs this, because a select
// locks its channels in address order.
//
// Memory is never reused within a run. Freed memory is overwritten with a poison pattern,
// so that a use after free has a visible effect.
//
// Tested by explore/explore_test.cpp.
#pragma once

namespace explore {

/// The argument of allocateFor that selects the ordinary heap.
constexpr int kNoThread = -1;

/// Makes `new` allocate from the region of `thread`, or from the ordinary heap if
/// `thread` is kNoThread. Returns the previous selection.
int allocateFor(int thread);

/// Resets all regions, which invalidates every allocation in them.
void forgetAllocations();

}  // namespace explore
