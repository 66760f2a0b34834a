// Uses every operation of the glue, and must write the same outputs as probe.py.
#include <iostream>

#include "glue.hpp"

class Probe : public Handler {
 public:
  explicit Probe(Host& host)
      : host_(host), starts_(host.load("starts", 0).get<int>() + 1) {
    host.store("starts", starts_);
    host.store("obsolete", nullptr);
    host.sync();
    host.setTimer("c", 5);
    host.setTimer("b", 10);
    host.setTimer("a", 10);
  }

  void onRequest(const Request& request) override {
    const Request copy = Json(request);
    host_.reply(copy, {{"type", "read_ok"}, {"value", copy.from - copy.to}});
  }

  void onMessage(const std::string& sender, const Json& message) override {
    host_.cancelTimer("a");
    host_.send(sender, message);
  }

  void onTimer(const std::string& name) override {
    std::cout << "timer " << name << '\n';
    host_.send(host_.peers()[0], {{"type", name}});
    host_.cancelTimer("b");
    if (name == "a") host_.setTimer("a", host_.random(30, 30));
  }

  std::optional<Report> report() const override {
    return Report{host_.id(), static_cast<int>(host_.now()), {starts_}, 0};
  }

 private:
  Host& host_;
  int starts_;
};

int main() {
  Host::serve([](Host& host) { return std::make_unique<Probe>(host); }, {"persistence"});
}
