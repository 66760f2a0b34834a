// The client's side of a streaming call. It reads only when the test asks it to.
#pragma once

#include <deque>

#include "etcdserver/testing/members_test.hpp"

namespace etcdserver::test {

template <class Response>
class Talk {
 public:
  template <class Request>
  Talk(std::unique_ptr<grpc::Client> client, const char* method, const Request& first,
       const grpc::Client::Headers& headers = {})
      : client_(std::move(client)) {
    stream_ = client_->begin(
        method, pb::marshal(first),
        [this](std::string_view bytes) {
          heard_.push_back(*pb::unmarshal<Response>(bytes));
        },
        [this](const grpc::Reply& reply) { ended_ = reply.status; }, headers);
    client_->write();
  }

  template <class Request>
  void say(const Request& request) {
    client_->say(stream_, pb::marshal(request));
  }
  void finish() { client_->finish(stream_); }

  Response next() {
    EXPECT_TRUE(eventually([&] { return hasHeard() || ended_; }));
    EXPECT_FALSE(heard_.empty()) << ended_.value_or(Status()).message;
    if (heard_.empty()) return {};
    Response first = std::move(heard_.front());
    heard_.pop_front();
    return first;
  }
  bool hasHeard() {
    for (int i = 0; i < 20 && heard_.empty() && !ended_; ++i) client_->work(0);
    return !heard_.empty();
  }
  bool isOpen() { return !hasHeard() && !ended_; }  // and has no unread response
  Status end() {
    EXPECT_TRUE(eventually([&] { return !client_->work(0) || ended_; }));
    return ended_.value_or(Status{Code::Unknown});
  }

 private:
  std::unique_ptr<grpc::Client> client_;
  std::int32_t stream_ = 0;
  std::deque<Response> heard_;
  std::optional<Status> ended_;
};

inline void grant(Etcds& etcds, NodeId at, std::int64_t id, std::int64_t seconds) {
  ASSERT_EQ(etcds.status(at, kLeaseGrant, pb::LeaseGrantRequest{seconds, id}), Status());
}

inline std::string post(Etcds& etcds, const char* path, const std::string& body) {
  httplib::Client curl("127.0.0.1", etcds.port(1));
  curl.set_read_timeout(60s);
  const httplib::Result answer = curl.Post(path, body, "text/plain");
  return answer ? answer->body : "nothing";
}

}  // namespace etcdserver::test
