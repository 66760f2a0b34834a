// The routes for members accept the IDs and the JSON that they print.
#include "raftdaemon/members_api.hpp"

#include <nlohmann/json.hpp>

#include "kv/api_test.hpp"

namespace kv {
namespace {

constexpr const char* kNew = R"({"name": "two", "peerURLs": ["http://127.0.0.1:2"],
                                 "isLearner": true})";

TEST_F(Api, AcceptsAMemberIdInEachPrintedForm) {
  ASSERT_EQ(put("color", "blue"), 204);
  for (const char* const form : {"id", "raftID"}) {
    const auto added = client().Post("/members", kNew, "");
    ASSERT_EQ(added->status, 201) << added->body;
    const auto listed = nlohmann::json::parse(get("/members"));
    const auto self = server().status().id;
    const auto& two = listed[listed[0]["id"] == self ? 1 : 0];
    EXPECT_EQ(two["name"], "two");
    const std::string id = two[form].is_string()
                               ? two[form].get<std::string>()
                               : std::to_string(two[form].get<raft::NodeId>());
    EXPECT_EQ(client().Delete("/members/" + id)->status, 204) << form << ' ' << id;
  }
}

// A removed member may be added again with its old JSON, although it has not started yet.
TEST_F(Api, IgnoresFieldsThatOnlyARunningMemberMaySet) {
  ASSERT_EQ(put("color", "blue"), 204);
  const std::string listed =
      R"({"name": "two", "peerURLs": ["http://127.0.0.1:2"], "isLearner": true,)"
      R"( "clientURLs": ["http://127.0.0.1:3"], "isPromoted": true})";
  ASSERT_EQ(client().Post("/members", listed, "")->status, 201);
  for (const server::MemberInfo& member : server().members()) {
    if (member.name != "two") continue;
    EXPECT_TRUE(member.clientUrls.empty());
    EXPECT_FALSE(member.isPromoted);
  }
}

TEST_F(Api, GivesSimultaneousAdditionsOfOneUrlDifferentIds) {
  const std::vector<std::string> urls = {"http://127.0.0.1:2"};
  EXPECT_NE(raftdaemon::newMemberId(urls, server()),
            raftdaemon::newMemberId(urls, server()));
}

TEST_F(Api, UpdatesAMembersPeerUrl) {
  ASSERT_EQ(put("color", "blue"), 204);
  ASSERT_EQ(client().Post("/members", kNew, "")->status, 201);
  const auto move = [&](const std::string& id, const std::string& port) {
    const std::string body = R"({"peerURLs": ["http://127.0.0.1:)" + port + "\"]}";
    return client().Put("/members/" + id, body, "")->status;
  };
  const auto two = [&] {
    const auto members = server().members();
    return members[members[0].name == "two" ? 0 : 1];
  };
  const std::string id = raft::hex(two().id);
  EXPECT_EQ(move(id, "3"), 204);
  EXPECT_EQ(two().peerUrls, std::vector<std::string>{"http://127.0.0.1:3"});
  EXPECT_NE(raftdaemon::newMemberId({"http://127.0.0.1:2"}, server()), two().id)
      << "a new member at the old URL needs a different ID";
  EXPECT_EQ(two().name, "two");
  EXPECT_TRUE(two().isLearner);
  EXPECT_EQ(move(id, "3"), 204) << "the member already has this URL";
  EXPECT_EQ(move(id, "1"), 409) << "another member has this URL";
  EXPECT_EQ(move(id, "nowhere"), 400);
  EXPECT_EQ(move("1", "4"), 404);
}

}  // namespace
}  // namespace kv
