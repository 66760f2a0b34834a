// Tests the wrapper that counts a JSON call, and the text of the call metrics.
#include "etcdserver/monitoring/call_metrics.hpp"

#include <gtest/gtest.h>

#include <string>

#include "etcdserver/testing/raw_http_test.hpp"
#include "etcdserver/testing/solo_member_test.hpp"

namespace etcdserver::test {
namespace {

class CountedCalls : public testing::Test {
 protected:
  grpc::CallPtr start(const char* method = kWatch) {
    client = recordingOf();
    return counted(recordedCall(client, {method, "four"}), stats);
  }

  // Lists the finished Watch calls as "CODE=COUNT ".
  std::string handled() const {
    std::string all;
    for (std::size_t code = 0; code < grpc::kCodeCount; ++code) {
      const std::uint64_t count = stats.at(kWatch).handled[code].get();
      if (count > 0) all += base::text(code, "=", count, " ");
    }
    return all;
  }

  void expectLines(const std::vector<std::string>& lines) const {
    const std::string text = "\n" + metricsOf(stats);
    for (const std::string& line : lines) {
      EXPECT_EQ(countOf("\n" + line + "\n", text), 1U) << line;
    }
  }

  const std::string labels =
      R"(grpc_method="Watch",grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream")";
  grpc::CallStats stats = newCallStats(false);
  RecordingPtr client;
};

TEST_F(CountedCalls, BehaveLikeTheCallThatTheyWrap) {
  const grpc::CallPtr call = start();
  int notifications = 0;
  client->onRestartTimeout = [&] { ++notifications; };
  call->restartTimeout();
  call->wakeWith([&] { ++notifications; });
  client->seen().wake();
  EXPECT_EQ(notifications, 2);
  call->holdUntilSent(std::make_shared<int>());
  EXPECT_EQ(client->seen().held.size(), 1U);
  client->maxResponseBytes = 5;
  EXPECT_EQ(call->maxResponseBytes(), 5U);
  EXPECT_TRUE(call->hasRoom());
  client->hasClosedItsSide = true;
  EXPECT_TRUE(call->hasSaidAll());
  EXPECT_FALSE(call->isOver());
  EXPECT_FALSE(call->postpone());
  EXPECT_EQ(handled(), "");
}

TEST_F(CountedCalls, CountEveryMessageAndItsBytes) {
  const grpc::CallPtr call = start();
  client->say("second");
  EXPECT_EQ(call->receive().value_or(""), "second");
  EXPECT_FALSE(call->receive());
  EXPECT_TRUE(call->send("1"));
  call->push("22");
  call->answer("4444");
  EXPECT_EQ(client->seen().messages.size(), 3U);
  expectLines(
      {"# TYPE grpc_server_handled_total counter",
       R"(grpc_server_handled_total{grpc_code="OK",)" + labels + "} 1",
       R"(grpc_server_handled_total{grpc_code="Unauthenticated",)" + labels + "} 0",
       "# TYPE grpc_server_started_total counter",
       "grpc_server_started_total{" + labels + "} 1",
       "grpc_server_msg_received_total{" + labels + "} 2",
       "grpc_server_msg_sent_total{" + labels + "} 3",
       "etcd_network_client_grpc_received_bytes_total 10",
       "etcd_network_client_grpc_sent_bytes_total 7"});
  EXPECT_EQ(countOf("grpc_server_handling_seconds", metricsOf(stats)), 0U);
}

TEST_F(CountedCalls, EndUnderExactlyOneCode) {
  start()->end({Code::NotFound, "missing"});
  EXPECT_EQ(client->result(), "missing");
  EXPECT_EQ(handled(), "5=1 ");
  start();
  EXPECT_EQ(handled(), "5=1 14=1 ") << "a dropped call is unavailable";

  grpc::CallPtr call = start();
  client->mayBePostponed = true;
  EXPECT_TRUE(call->postpone());
  call = start();
  client->hasLeft = true;
  call->answer("");
  call = start("/unknown/method");
  EXPECT_EQ(handled(), "1=1 5=1 8=1 14=1 ");
}

TEST_F(CountedCalls, LatencyBucketsAreCumulative) {
  stats = newCallStats(true);
  grpc::MethodStats& watch = stats.at(kWatch);
  EXPECT_EQ(watch.kind, grpc::CallKind::LongLived);
  watch.latencies.front().add(1);
  watch.latencies[2].add(2);
  watch.latencies.back().add(4);
  watch.latencyNanoseconds.add(1'500'000'000);
  const auto bucket = [&](const char* bound, int count) {
    return base::text("grpc_server_handling_seconds_bucket{", labels, ",le=\"", bound,
                      "\"} ", count);
  };
  expectLines({"# TYPE grpc_server_handling_seconds histogram", bucket("0.005", 1),
               bucket("0.01", 1), bucket("0.025", 3), bucket("10", 3), bucket("+Inf", 7),
               "grpc_server_handling_seconds_sum{" + labels + "} 1.5",
               "grpc_server_handling_seconds_count{" + labels + "} 7"});
}

}  // namespace
}  // namespace etcdserver::test
