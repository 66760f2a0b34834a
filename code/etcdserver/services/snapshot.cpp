// Streams a database file to a client without writing the file to disk.
//
// The file starts with its meta pages, which the writer produces last. The file is
// therefore generated twice: the first pass keeps only the meta pages and the size, and
// the second pass sends the remaining pages.
//
// Tested by etcdserver/services/maintenance_test.cpp.
#include <functional>
#include <utility>

#if STAGE >= JOIN_ETCD
#include "backend/etcd_buckets.hpp"
#endif
#include "etcdserver/encoding/sha256.hpp"
#if STAGE >= JOIN_ETCD
#include "etcdserver/peers/mixed_cluster.hpp"
#endif
#include "etcdserver/services/maintenance.hpp"
#include "etcdserverpb/maintenance.hpp"

namespace etcdserver {
namespace {

constexpr std::size_t kPiece = 32U << 10U;  // bytes per message, as in etcd

// A file that supports only write(), which is all that a bolt::Writer needs.
class Sink final : public fs::File {
 public:
  using Write = std::function<Error(std::uint64_t at, std::string_view bytes)>;
  explicit Sink(Write write) : write_(std::move(write)) {}

  Error write(std::uint64_t at, std::string_view bytes) override {
    return write_(at, bytes);
  }
  Result<std::uint64_t> size() const override { return no(); }
  Result<std::string> read(std::uint64_t, std::size_t) const override { return no(); }
  Error resize(std::uint64_t) override { return no(); }
  Error sync() override { return no(); }

 private:
  static Error no() { return std::make_error_code(std::errc::not_supported); }

  const Write write_;
};

std::string messageOf(std::string blob, std::uint64_t remaining,
                      const std::string& version) {
  return pb::marshal(pb::SnapshotResponse{remaining, std::move(blob), version});
}
#if STAGE >= JOIN_ETCD

// Records the cluster version as the file's storage version, and returns it. As in etcd,
// the file of a cluster below version 3.6 has none.
std::string setStorageVersion(backend::Database& database, const server::Server& server) {
  const std::string version = clientVersions(server).cluster;
  if (rafthttp::versionOf(version) <= server::kEtcd35) return {};
  return database.buckets["meta"]["storageVersion"] = version;
}
#endif

}  // namespace

void answerSnapshot(const Service& service, grpc::Call& call) {
#if STAGE >= JOIN_ETCD
  backend::Database database = service.backend.database();
  clearCheckpoints(database);  // etcd may restore the backup
  const std::string version = setStorageVersion(database, service.server);
#else
  const backend::Database database = service.backend.database();
  const std::string version(rafthttp::kVersion);
#endif
  const Error gone = base::Errc::Canceled;
  std::string head;
  std::uint64_t remaining = 0;
  Sink nowhere([&](std::uint64_t at, std::string_view bytes) {
    if (at == 0) head = bytes;
    remaining += bytes.size();
    return call.isOver() ? gone : Error();
  });
  if (save(database, nowhere)) return;

  Sha256 sum;
  const auto send = [&](std::string_view bytes) {
    sum.add(bytes);
    for (std::size_t at = 0; at < bytes.size(); at += kPiece) {
      const std::string_view piece = bytes.substr(at, kPiece);
      if (!call.send(messageOf(std::string(piece), remaining -= piece.size(), version)))
        return gone;
    }
    return Error();
  };
  Sink client([&](std::uint64_t at, std::string_view bytes) {
    return at == 0 ? Error() : send(bytes);
  });
  if (send(head) || save(database, client)) return;
  call.answer(messageOf(sum.take(), 0, version));
}

}  // namespace etcdserver
