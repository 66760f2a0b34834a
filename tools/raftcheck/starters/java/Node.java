// Your Raft node. README.md says how to test it, and Host.java lists what `host` can do.

import java.io.IOException;
import java.util.List;

/** Keep all state in this object: a restart creates a new Node, but keeps static fields. */
public class Node {
  // Add "persistence", "exactly-once" and "snapshots" when your node supports them.
  static final List<String> FEATURES = List.of();

  private final Host host;

  Node(Host host) {
    this.host = host;
  }

  // Handles a client's request. Its "type" determines the fields and the reply:
  //
  //   read   key            Json.of("type", "read_ok", "value", ...)
  //   write  key, value     Json.of("type", "write_ok")
  //   cas    key, from, to  Json.of("type", "cas_ok")
  //
  // The other reply is an error, with the code 20 if the key does not exist, 22 if the key does
  // not hold "from", or 11 if this node is not the leader.
  void onRequest(Json request) {
    host.reply(request, Json.of("type", "error", "code", 11));
  }

  // Handles a message that a peer sent with host.send. Set.of and Map.of iterate in a different
  // order in each process, so never let their order affect what you send.
  void onMessage(String sender, Json message) {}

  // Handles the expiry of a timer that was set with host.setTimer.
  void onTimer(String name) {}

  // Returns the state for raftcheck to check and draw. Once you have elections, return
  // Json.of("role", "follower", "term", 0, "log", theTermOfEachEntry, "commit", 0).
  // Once you have snapshots, add "compacted": the number of entries before "log".
  Json report() {
    return null;
  }

  public static void main(String[] arguments) throws IOException {
    Host.serve(arguments, FEATURES);
  }
}
