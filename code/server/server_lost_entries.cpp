// Records a loss of committed entries in the data directory, on the loop's thread.
// Tested by server/recovery/lost_entries_test.cpp.
#include "fs/replace.hpp"
#include "server/server.hpp"

namespace server {

Error Server::recordLoss(const std::string& evidence) {
  const Error error = fs::replaceFile(*disk_, kLostEntriesFile, evidence + "\n");
  if (error) {
    options_.peer.logger(raft::Level::Warning,
                         evidence + "; cannot record the loss: " + error.message());
  }
  return lostEntriesError();
}

}  // namespace server
