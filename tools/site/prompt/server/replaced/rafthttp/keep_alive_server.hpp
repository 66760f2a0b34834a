// Without a socket, DirectWriter leaves every message to the stream's own thread.
#pragma once

namespace rafthttp {

struct ConnectionLoop {
  static int currentSocket() { return -1; }
};

}  // namespace rafthttp
