// Ada's put exceeds its deadline, Bob writes the same key, and Ada retries. Both clients
// call a real gRPC server; this program decides when their requests are applied.
#include <string>

#include "apply/apply.hpp"
#include "base/text.hpp"
#include "etcdserverpb/codec.hpp"
#include "grpc/client.hpp"
#include "grpc/server.hpp"
#include "strips.hpp"

namespace {

namespace pb = etcdserverpb;
using base::text;

class Play {
 public:
  // If `isSlow` is set, the put is applied only after the client's deadline has passed.
  void put(const std::string& who, const char* value, bool isSlow = false) {
    strips_.send(who, "member", text("Put owner=", value));
    const std::string request =
        pb::marshal(pb::PutRequest{.key = "owner", .value = value});
    grpc::Reply reply;
    csp::Thread client([&] {
      reply = (*grpc::Client::open(text("http://127.0.0.1:", server_->port())))
                  ->call("/etcdserverpb.KV/Put", request,
                         {{"grpc-timeout", isSlow ? "1m" : "1H"}});
    });
    const grpc::CallPtr call = *calls_.recv();
    if (isSlow) told(who, client, reply);
    apply::applyRequest(state_, *pb::unmarshal<pb::PutRequest>(call->request().message));
    const mvcc::KeyValue now = state_.kv.range({.key = "owner"})->front();
    strips_.note("member",
                 text("revision ", now.modRevision, ": owner=", now.value.view()));
    call->answer({});
    if (!isSlow) told(who, client, reply);
  }
  void print() const { strips_.print(); }

 private:
  void told(const std::string& who, csp::Thread& client, const grpc::Reply& reply) {
    client.join();
    const bool isOk = reply.status.code == grpc::Code::Ok;
    strips_.send("member", who, isOk ? "OK" : reply.status.message);
  }

  apply::State state_;
  const csp::Channel<grpc::CallPtr> calls_ = csp::Channel<grpc::CallPtr>::make(1);
  const std::unique_ptr<grpc::Server> server_ = *grpc::Server::open(
      "http://127.0.0.1:0",
      {.call = [this](grpc::CallPtr call) { calls_.send(std::move(call)); }, .http = {}},
      std::shared_ptr<grpc::Totals>(new grpc::Totals{.limits = {}}));
  scenes::Strips strips_{"A put exceeds its deadline, and the client retries",
                         {{"ada", "Ada"}, {"member", "member"}, {"bob", "Bob"}}};
};

}  // namespace

int main() {
  Play play;
  play.put("ada", "Ada", true);
  play.put("bob", "Bob");
  play.put("ada", "Ada");
  play.print();
}
