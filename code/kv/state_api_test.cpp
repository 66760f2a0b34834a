// The routes that read the whole store: the list of keys and the backup.
#include "kv/state_api.hpp"

#include "kv/api_test.hpp"
#include "server/recovery/backup.hpp"

namespace kv {
namespace {

TEST_F(Api, ListsKeysSortedAndPercentEncoded) {
  for (const char* key : {"b", "a/2", "a/1", "a%20%0A%C3%A9"})
    ASSERT_EQ(put(key, "x"), 204);
  EXPECT_EQ(get("/keys"), "a%20%0A%C3%A9\na/1\na/2\nb\n");
  EXPECT_EQ(get("/keys?prefix=a/"), "a/1\na/2\n");
  EXPECT_EQ(get("/keys?prefix=a/&limit=1"), "a/1\n");
  EXPECT_EQ(get("/keys?prefix=a/&after=a/1"), "a/2\n");
  EXPECT_EQ(get("/keys?after=a/1&limit=0"), "");
  EXPECT_EQ(get("/keys?prefix=c"), "");
  EXPECT_EQ(client().Get("/keys?limit=x")->status, 400);
}

TEST_F(Api, ListsMoreKeysThanItCopiesAtATime) {
  std::string all;
  for (int i = 10'000; i < 10'201; ++i) all += std::to_string(i) + "\n";
  std::vector<csp::Thread> writers;
  for (int first = 0; first < 8; ++first) {
    writers.emplace_back([this, first] {
      httplib::Client writer("127.0.0.1", port());
      writer.set_keep_alive(true);
      for (int i = 10'000 + first; i < 10'201; i += 8) {
        EXPECT_EQ(writer.Put("/kv/" + std::to_string(i), "x", "text/plain")->status, 204);
      }
    });
  }
  for (csp::Thread& writer : writers) writer.join();
  EXPECT_EQ(get("/keys"), all);
}

TEST_F(Api, BackupContainsAllAcknowledgedWrites) {
  ASSERT_EQ(put("color", "blue"), 204);
  const auto state = server::readBackup(get("/snapshot"));
  ASSERT_TRUE(state);
  EXPECT_GT(state->metadata.index, 0U);
  EXPECT_NE(state->data.view().find("blue"), std::string_view::npos);
}

struct SmallApi : Api {
  SmallApi() : Api({.quotaBytes = 20}) {}
};

TEST_F(SmallApi, RejectsPutsBeyondTheQuota) {
  ASSERT_EQ(put("color", "blue"), 204);
  EXPECT_EQ(put("colour", "ultramarine"), 507);
  EXPECT_EQ(client().Delete("/kv/color")->status, 204);
  EXPECT_EQ(put("c", "ultramarine"), 204);
}

}  // namespace
}  // namespace kv
