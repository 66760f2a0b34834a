// Records what three members do with a put that races with the revocation of its user's
// role, under both designs of the check, and with a member that applies an entry twice.
#include <array>
#include <string>
#include <vector>

#include "apply/naive_auth.hpp"
#include "apply/requests_test.hpp"
#include "recording.hpp"

namespace {

namespace pb = etcdserverpb;
using figures::Json;

// When member 2 receives the put, relative to the revocation.
enum class Arrival { BeforeItIsLogged, BeforeItIsApplied, AfterItIsApplied };

std::string nameOf(base::Error refusal) {
  if (refusal == auth::Errc::AuthOldRevision) return "old";
  if (refusal == auth::Errc::PermissionDenied) return "denied";
  RAFT_CHECK(!refusal, "the figure has a word for every result");
  return "applied";
}

class Run {
 public:
  Run(Arrival arrival, bool checksAtApply, bool replays) : checksAtApply_(checksAtApply) {
    const pb::AuthRoleGrantPermissionRequest grant{
        "dev", pb::Permission{pb::PermissionType::Write, "a", "c"}};
    for (const pb::AuthRequest& request : std::vector<pb::AuthRequest>{
             pb::AuthUserAddRequest{"root"}, pb::AuthUserGrantRoleRequest{"root", "root"},
             pb::AuthUserAddRequest{"ada"}, pb::AuthRoleAddRequest{"dev"},
             pb::AuthUserGrantRoleRequest{"ada", "dev"}, pb::AuthEnableRequest()}) {
      manage("setup", request, false);
    }
    rows_.clear();
    manage("grant", grant, replays);

    const apply::State beforeRevocation = members_[1];
    if (arrival == Arrival::BeforeItIsLogged) put(beforeRevocation);
    manage("revoke", pb::AuthUserRevokeRoleRequest{"ada", "dev"}, false);
    if (arrival == Arrival::BeforeItIsApplied) put(beforeRevocation);
    if (arrival == Arrival::AfterItIsApplied) put(members_[1]);
  }

  Json state() const {
    std::vector<Json> hasKey;
    for (const apply::State& member : members_) {
      hasKey.emplace_back(!apply::test::keysOf(member).empty());
    }
    return Json::object({{"rows", rows_}, {"hasKey", hasKey}});
  }

 private:
  static Json cell(const std::string& result, const apply::State& member) {
    return Json::object({{"result", result}, {"revision", member.auth->revision()}});
  }

  static base::Error applyTo(apply::State& member, const raftpb::Entry& entry) {
    return apply::applyEntry(member, entry)->outcome.refusal;
  }

  // With `replays`, member 3 restarts with the entry's effect but without its index.
  void manage(const char* kind, const pb::AuthRequest& request, bool replays) {
    const pb::InternalRaftRequest whole{.header = {.username = "root"}, .auth = request};
    const raftpb::Entry entry{.index = ++index_, .data = pb::marshal(whole)};
    std::vector<Json> cells;
    for (apply::State& member : members_) {
      RAFT_CHECK(!applyTo(member, entry), "root may manage users");
      const bool isTwice = replays && &member == &members_.back();
      if (isTwice) {
        --member.consistentIndex;
        RAFT_CHECK(!applyTo(member, entry), "a permission can be granted twice");
      }
      cells.push_back(cell(isTwice ? "twice" : "applied", member));
    }
    rows_.push_back(Json::object({{"kind", kind}, {"cells", cells}}));
  }

  // `receiver` is the state of member 2 at the moment when the put arrives there.
  void put(const apply::State& receiver) {
    const pb::InternalRaftRequest whole{.header = {0, "ada", receiver.auth->revision()},
                                        .request = apply::test::putOf("a", "1")};
    const bool isProposed =
        checksAtApply_ || !apply::naiveAdmit(receiver, "ada", whole.request);
    const raftpb::Entry entry{.index = isProposed ? ++index_ : 0,
                              .data = pb::marshal(whole)};
    std::vector<Json> cells;
    for (apply::State& member : members_) {
      if (!isProposed) break;
      const base::Error refusal = checksAtApply_
                                      ? applyTo(member, entry)
                                      : apply::naiveApply(member, whole).refusal;
      cells.push_back(cell(nameOf(refusal), member));
    }
    rows_.push_back(Json::object(
        {{"kind", "put"}, {"revision", whole.header.authRevision}, {"cells", cells}}));
  }

  bool checksAtApply_;
  std::array<apply::State, 3> members_;
  raftpb::Index index_ = 0;
  std::vector<Json> rows_;
};

}  // namespace

int main() {
  figures::record(
      {{"arrival", {0, 1, 2}, 1}, {"atApply", {0, 1}, 1}, {"replay", {0, 1}, 0}},
      Json::object({}), [](const figures::Position& at) {
        return Run(static_cast<Arrival>(at[0]), at[1] == 1, at[2] == 1).state();
      });
}
