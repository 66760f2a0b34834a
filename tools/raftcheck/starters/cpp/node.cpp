// Your Raft node. README.md says how to test it, and glue.hpp lists what `host_` can do.
#include "glue.hpp"

// Add "persistence", "exactly-once" and "snapshots" when your node supports them.
const std::vector<std::string> kFeatures = {};

// Keep all state in this object: a restart creates a new Node, but keeps global
// variables.
class Node : public Handler {
 public:
  explicit Node(Host& host) : host_(host) {}

  // Handles a client's request. Its type determines the fields and the reply:
  //
  //   read   key            {{"type", "read_ok"}, {"value", ...}}
  //   write  key, value     {{"type", "write_ok"}}
  //   cas    key, from, to  {{"type", "cas_ok"}}
  //
  // The other reply is an error, with the code 20 if the key does not exist, 22 if the
  // key does not hold `from`, or 11 if this node is not the leader.
  void onRequest(const Request& request) override {
    host_.reply(request, {{"type", "error"}, {"code", 11}});
  }

  // Handles a message that a peer sent with `host_.send`.
  void onMessage(const std::string& sender, const Json& message) override {}

  // Handles the expiry of a timer that was set with `host_.setTimer`.
  void onTimer(const std::string& name) override {}

  // Returns the state for raftcheck to check and draw. Once you have elections, return a
  // Report.
  std::optional<Report> report() const override { return std::nullopt; }

 private:
  Host& host_;
};

int main() {
  Host::serve([](Host& host) { return std::make_unique<Node>(host); }, kFeatures);
}
