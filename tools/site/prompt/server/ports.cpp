// The routes of the real JSON gateway convert the requests and the responses.
#include "etcdserver/ports.hpp"

#include "etcdserver/gateway/json_routes.hpp"
#include "machine.hpp"
#include "probe.hpp"

namespace etcdserver {
namespace {

void tellEnd(int id, const grpc::Status& status) {
  page::tell(
      {{"is", "end"}, {"call", id}, {"code", status.code}, {"text", status.message}});
}

}  // namespace

// The page reads every response at once, so a call has no flow control.
class Ports::PageCall final : public grpc::Call {
 public:
  PageCall(Ports& port, int id, const JsonRoute& route, grpc::Request request)
      : port_(port), id_(id), route_(route), request_(std::move(request)) {
    port_.calls_[id_] = this;
    page::callIds[this] = id_;
  }
  ~PageCall() override {
    end({grpc::Code::Unavailable, "the server dropped the call"});
    page::callIds.erase(this);
    page::tellQuietly({{"is", "released"}, {"call", id_}});
  }

  void add(std::string_view json) {
    auto message = takeRequest(route_, json);
    if (const auto* status = std::get_if<grpc::Status>(&message)) end(*status);
    if (auto* bytes = std::get_if<std::string>(&message)) inbox_.push_back(*bytes);
    wake();
  }
  void cancel() {
    port_.calls_.erase(id_);
    wake();
  }

  const grpc::Request& request() const override { return request_; }
  void answer(std::string_view message) override {
    send(message);
    end({});
  }
  void end(grpc::Status status) override {
    if (port_.calls_.erase(id_) > 0) tellEnd(id_, status);
  }
  bool send(std::string_view message) override {
    if (isOver()) return false;
    const auto json = route_.response(message);
    if (!json) end(statusOfUndecodable());
    if (json) page::tell({{"is", "message"}, {"call", id_}, {"text", *json}});
    return json.has_value();
  }
  bool isOver() const override { return !port_.calls_.contains(id_); }
  bool postpone() override { return false; }
  void restartTimeout() override { request_.came = fiber::now(); }
  bool hasSaidAll() const override { return false; }
  void wakeWith(const std::function<void()>& wake) override { wake_ = wake; }
  std::optional<std::string> receive() override {
    if (inbox_.empty()) return std::nullopt;
    std::string message = std::move(inbox_.front());
    inbox_.pop_front();
    return message;
  }

 private:
  void wake() const {
    if (const auto copy = wake_) copy();  // the call may be destroyed meanwhile
  }

  Ports& port_;
  const int id_;
  const JsonRoute& route_;
  grpc::Request request_;
  std::deque<std::string> inbox_;
  std::function<void()> wake_;
};

Ports::Ports(Service given, raftnet::HttpServer::Handle /*others*/) : service(given) {
  page::self().clientPort = this;
  page::tell({{"is", "listening"}, {"member", service.flags.name}});
}

Ports::~Ports() {
  page::self().clientPort = nullptr;
}

void Ports::open(int id, std::string_view path, std::string_view json,
                 grpc::Request request) {
  const auto routes = jsonRoutes();
  const auto route = std::ranges::find(routes, path, &JsonRoute::path);
  if (route == routes.end() || route->method == std::string_view(kSnapshot)) {
    return tellEnd(id,
                   {grpc::Code::Unimplemented, "this page lacks " + std::string(path)});
  }
  auto message = takeRequest(*route, json);
  if (const auto* status = std::get_if<grpc::Status>(&message))
    return tellEnd(id, *status);
  request.method = route->method;
  request.message = std::get<std::string>(std::move(message));
  request.came = fiber::now();
  v3_.takeFromClient(std::make_unique<PageCall>(*this, id, *route, std::move(request)));
}

void Ports::send(int id, std::string_view json) {
  if (calls_.contains(id)) calls_[id]->add(json);
}

void Ports::cancel(int id) {
  if (calls_.contains(id)) calls_[id]->cancel();
}

void Ports::drain() {
  const fiber::Time deadline = fiber::now() + raftnet::kRequestTimeout;
  page::self().clientPort = nullptr;
  service.server.tryTransferLeadershipOnShutdown();
  *service.isDraining = true;
  while ((!calls_.empty() || v3_.hasInnerCalls()) && fiber::now() < deadline) {
    fiber::pause(std::chrono::milliseconds(5));
  }
}

}  // namespace etcdserver
