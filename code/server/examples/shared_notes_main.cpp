// shared_notes: notes that are replicated by three members, each in its own process.
//
//   shared_notes DIR 1|2|3          prints all notes, and takes those that you type
//   shared_notes DIR 1|2|3 TEXT     adds one, prints all up to it, and ends
//
// A note that is added at any member is printed by all, in the same order. Any member can
// be killed and restarted at any moment: it keeps its notes and receives the missed ones.
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <string>

#include "base/crc32c.hpp"
#include "base/text.hpp"
#include "fs/posix.hpp"
#include "rafthttp/incoming.hpp"
#include "rafthttp/listener.hpp"
#include "server/propose.hpp"

namespace {

using base::text;

// Each entry consists of a request ID and a line of text.
class SharedNotes final : public server::Application {
 public:
  void apply(const raftpb::Entry& entry) override {
    rafthttp::Incoming in;
    in.add(entry.data);
    const std::uint64_t id = in.number().value();
    print(text(in.rest(), "\n"));
    applied.trigger(id);
  }
  std::string save() const override { return notes_; }
  void restore(std::string_view state) override {
    notes_.clear();
    print(std::string(state));
  }

  server::Waits applied;

 private:
  void print(const std::string& notes) {
    notes_ += notes;
    std::printf("%s", notes.c_str());
    std::fflush(stdout);
  }

  std::string notes_;
};

// The cluster ID and the addresses are derived from the directory's name, so members that
// share a directory find each other.
server::Options optionsOf(const std::string& place, raft::NodeId id) {
  const std::uint32_t sum = base::crc32c(0, place);
  server::Options options{.peer = {.id = id, .clusterId = sum}};
  for (const raft::NodeId each : {1U, 2U, 3U}) {
    const std::string url =
        text("http://127.", sum % 250 + 1, ".", sum / 250 % 250 + 1, ".", each, ":2380");
    options.members.push_back({.id = each, .peerUrls = {url}});
    if (each == id) options.peer.urls = {url};
  }
  return options;
}

// One running member.
class Notebook {
 public:
  explicit Notebook(raft::NodeId id) : id_(id), requests_(id) {}
  ~Notebook() {
    if (server_) server_->stop();  // before the listener is destroyed
  }

  server::Error open(const std::string& place) {
    auto directory = fs::openDirectory(text(place, "/", id_));
    if (!directory) return directory.error();
    directory_ = *std::move(directory);

    const server::Options options = optionsOf(place, id_);
    auto started = server::Server::start(*directory_, options, notes_);
    if (!started) return started.error();
    server_ = *std::move(started);

    auto peers = rafthttp::newServer({});
    server_->handle(*peers);
    auto door = rafthttp::Listener::open(options.peer.urls.front(), std::move(peers));
    if (!door) return door.error();
    door_ = *std::move(door);
    return {};
  }

  // On success, the note is stored on a majority of the members and has been printed.
  server::Error add(const std::string& note) {
    const std::uint64_t id = requests_.next();
    std::string entry;
    rafthttp::putNumber(entry, id);
    const csp::Cancellable soon = csp::withTimeout({}, std::chrono::seconds(10));
    const auto done =
        proposeAndWait(soon.context, *server_, notes_.applied, id, entry + note);
    return done ? server::Error() : done.error();
  }

  server::Error ended() { return *server_->ended().recv(); }  // blocks until the end

 private:
  const raft::NodeId id_;
  server::RequestIds requests_;
  SharedNotes notes_;
  std::unique_ptr<fs::Directory> directory_;
  std::unique_ptr<server::Server> server_;
  std::unique_ptr<rafthttp::Listener> door_;
};

int say(const std::string& what, server::Error error) {
  const bool isTwice = error == std::errc::device_or_resource_busy;
  const std::string why = isTwice ? "this member runs already" : error.message();
  if (error) std::fprintf(stderr, "shared_notes: %s: %s\n", what.c_str(), why.c_str());
  return error ? 1 : 0;
}

}  // namespace

int main(int argc, char** argv) {
  const std::string id = argc > 2 ? argv[2] : "";
  if (argc > 4 || (id != "1" && id != "2" && id != "3")) {
    std::fprintf(stderr,
                 "shared_notes: expected a directory, a member, and perhaps a note: "
                 "shared_notes DIR 1|2|3 [TEXT]\n");
    return 2;
  }
  std::error_code error;
  std::filesystem::create_directories(text(argv[1], "/", id), error);
  const auto place = std::filesystem::canonical(argv[1], error);
  if (error) return say(argv[1], error);

  Notebook notebook(static_cast<raft::NodeId>(id.front() - '0'));
  if (const int code = say(argv[1], notebook.open(place))) return code;
  if (argc == 4) return say("perhaps not added", notebook.add(argv[3]));
  for (std::string note; std::getline(std::cin, note);) {
    say("perhaps not added", notebook.add(note));
  }
  return say(argv[1], notebook.ended());
}
