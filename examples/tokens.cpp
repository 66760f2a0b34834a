// The example of the chapter tokens: ann logs in, in entry 42. Each member has the real
// state machine and the real Tokens, and the runs pass the entries to them.
#include "etcdserver/tokens/tokens.hpp"

#include <gtest/gtest.h>

#include <map>

#include "apply/users_test.hpp"
#include "story.hpp"

namespace story {
namespace {

namespace pb = etcdserverpb;
using apply::test::manageAs;

const pb::InternalAuthenticateRequest kLogin{.name = "ann", .simpleToken = "kQzX"};
const pb::AuthUserChangePasswordRequest kNewPassword{"ann", "", "bmV3"};

// A table that deletes a user's tokens when the member applies a new password.
struct DeletingTable {
  std::map<std::string, std::string> users;  // from a token to its user's name

  void onLogin(const std::string& token, const std::string& name) { users[token] = name; }

  void onNewPassword(const std::string& name) {
    std::erase_if(users, [&](const auto& each) { return each.second == name; });
  }

  bool accepts(const std::string& token) const { return users.contains(token); }
};

// DeleteAtChange asks a DeletingTable, and CompareAtUse asks Tokens::userOf.
enum class Rule { DeleteAtChange, CompareAtUse };

struct Member {
  explicit Member(Index applied, Rule rule = Rule::CompareAtUse) : rule(rule) {
    apply(pb::AuthUserAddRequest{.name = "root", .hashedPassword = "cm9vdA=="});
    apply(pb::AuthUserGrantRoleRequest{"root", "root"});
    apply(pb::AuthUserAddRequest{.name = "ann", .hashedPassword = "b2xk"});
    apply(pb::AuthEnableRequest());
    state.consistentIndex = std::min<Index>(applied, 41);
    if (applied >= 42) apply(kLogin);
    if (applied >= 43) apply(kNewPassword);
  }

  void apply(const pb::AuthRequest& request) {
    const apply::Outcome outcome = manageAs(state, "root", request);
    EXPECT_FALSE(outcome.refusal);
    if (!outcome.authEvent) return;
    const auth::Event& event = *outcome.authEvent;
    tokens.onEvent(event);
    if (event.kind == auth::Event::Kind::Authenticated) {
      EXPECT_EQ(tokens.issue(event), token);
      deleting.onLogin(token, event.username);
    } else if (event.kind == auth::Event::Kind::PasswordChanged) {
      deleting.onNewPassword(event.username);
    }
  }

  std::string hash() const { return *state.auth->passwordHash("ann"); }

  bool accepts() {
    if (rule == Rule::DeleteAtChange) return deleting.accepts(token);
    const std::optional<auth::AuthInfo> user = tokens.userOf(token, *state.auth);
    return user && user->username == "ann";
  }
  const char* result() { return accepts() ? "accepts the token" : "rejects the token"; }

  Rule rule;
  apply::State state;
  etcdserver::Tokens tokens{{}, std::nullopt};
  DeletingTable deleting;
  std::string token = "kQzX.41";
};

TEST(Diagrams, ThreeMembers) {
  std::vector<Row> rows;
  for (const int id : {1, 2, 3}) {
    const Member member(44 - id);
    Row row{.label = text("member ", id), .from = 41};
    for (const char* entry : {"a put", "login", "new password"}) {
      const bool isApplied = row.from + row.cells.size() <= member.state.consistentIndex;
      row.cells.push_back({.text = entry, .look = isApplied ? "filled" : ""});
    }
    rows.push_back(row);
  }
  Story(41, 43).draw("members", rows,
                     {.legend = {{.text = "applied", .look = "filled"}}});
}

TEST(Example, SlowHash) {  // shows harm
  Member member(30);
  member.token = "kQzX.31";
  const std::string checked = member.hash();
  say("member 1 starts to check the old password");
  member.apply(kNewPassword);
  say("entry ", member.state.consistentIndex, ": ann's password is replaced");
  say("the old password matches the hash that member 1 read");
  member.apply(kLogin);
  say("entry ", member.state.consistentIndex, ": ann logs in");
  say("member 1 ", member.result());
  EXPECT_TRUE(member.accepts());
  EXPECT_NE(member.hash(), checked);
}

TEST(Example, Lagging) {
  Member member(41);
  const Index index = etcdserver::parseSimpleToken(member.token)->index;
  EXPECT_EQ(member.state.consistentIndex, index);
  say("member 3 has applied entry ", index, ", and ", member.result());
  EXPECT_FALSE(member.accepts());
  EXPECT_TRUE(member.tokens.mayBeAhead(member.token, index));
  member.apply(kLogin);
  say("member 3 has applied entry ", member.state.consistentIndex, ", and ",
      member.result());
  EXPECT_TRUE(member.accepts());
}

// Returns whether member 3 accepts the token after a snapshot with the new password.
bool survivesSnapshot(Rule rule) {
  Member first(43, rule);
  Member third(42, rule);
  third.state = first.state;
  say("member 1 applies entry 43, and ", first.result());
  say("member 3 loads a snapshot at entry 43, and ", third.result());
  EXPECT_FALSE(first.accepts());
  return third.accepts();
}

TEST(Example, DeleteAtChange) {  // shows harm
  EXPECT_TRUE(survivesSnapshot(Rule::DeleteAtChange));
}

TEST(Example, CompareAtUse) {
  EXPECT_FALSE(survivesSnapshot(Rule::CompareAtUse));
}

}  // namespace
}  // namespace story
