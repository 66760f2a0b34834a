// The boundary to js/cluster.js: orders come in as JSON, and events go out as JSON.
#include <time.h>

#include "etcdserver/ports.hpp"
#include "machine.hpp"
#include "probe.hpp"

#define EXPORT(name) __attribute__((export_name(name)))
#define IMPORT(name) __attribute__((import_module("page"), import_name(name)))
IMPORT("tell") void tellPage(const char* json, std::size_t size, double now);
IMPORT("outOfMemory") void tellOutOfMemory();

namespace page {
namespace {

using Milliseconds = std::chrono::duration<double, std::milli>;

bool hasEvents = false;
std::chrono::nanoseconds wallClockAtOrigin;
std::string nextOrder;

// Runs on a fiber of the member, because any call of the server may sleep.
void passToClientPort(const nlohmann::json& order) {
  etcdserver::Ports* const port = self().clientPort;
  const std::string what = order["do"];
  if (what == "look")
    return tell({{"is", "look"}, {"look", port ? look(*port) : nullptr}});
  const int call = order["call"];
  if (port == nullptr) {
    if (what == "open") tell({{"is", "refused"}, {"call", call}});
  } else if (what == "open") {
    port->open(
        call, order["path"].get<std::string>(), order["json"].get<std::string>(),
        {.needsLeader = order["needsLeader"], .credentials = {.token = order["token"]}});
  } else if (what == "send") {
    port->send(call, order["json"].get<std::string>());
  } else {
    port->cancel(call);
  }
}

void carryOut(const nlohmann::json& order) {
  const std::string what = order["do"];
  const std::string name = order["member"];
  Machine& machine = machines.try_emplace(name, name).first->second;
  Process* const process = machine.process;
  if (what == "link") {
    machine.isCut = order["isCut"];
    networkChanged();
  } else if (what == "disk") {
    tellQuietly({{"is", "look"}, {"look", lookAtDisk(machine.disk, order["first"])}});
  } else if (process == nullptr) {
    if (what == "erase") machine.disk = {};
    if (what == "start") startProcess(machine, order["arguments"]);
    if (what == "open") tell({{"is", "refused"}, {"call", order["call"]}});
  } else if (what == "stop") {
    process->hasSigterm = true;
    fiber::wakeAll(&process->hasSigterm);
  } else if (what == "crash") {
    endProcess(*process, 0);
    machine.disk = machine.disk.powerCut(fiber::random());
  } else {
    fiber::start(*process, [order] { passToClientPort(order); });
  }
}

}  // namespace

void tellQuietly(const nlohmann::json& event) {
  const std::string json =
      event.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  tellPage(json.data(), json.size(), Milliseconds(fiber::now() - fiber::kOrigin).count());
}

void tell(const nlohmann::json& event) {
  tellQuietly(event);
  hasEvents = true;
}

/// Seeds the simulation, and sets the wall clock to `epoch`, in milliseconds.
EXPORT("setUp") void setUp(std::uint32_t seed, double epoch, bool records) {
  isRecording = records;
  fiber::random() = base::Random(seed);
  wallClockAtOrigin = std::chrono::milliseconds(static_cast<std::int64_t>(epoch));
}

/// Returns the buffer into which JavaScript writes the next order.
EXPORT("reserveOrder") char* reserveOrder(std::size_t size) {
  nextOrder.resize(size);
  return nextOrder.data();
}

EXPORT("takeOrder") void takeOrder() {
  carryOut(nlohmann::json::parse(nextOrder));
}

/// Runs until `time` or until the first event, and returns the time that it has reached.
/// Both are in milliseconds since the start.
EXPORT("runUntil") double runUntil(double time) {
  hasEvents = false;
  const auto until = std::chrono::ceil<std::chrono::microseconds>(Milliseconds(time));
  fiber::runUntil(fiber::kOrigin + until, hasEvents);
  return Milliseconds(fiber::now() - fiber::kOrigin).count();
}

}  // namespace page

// The C and C++ libraries get their time, their randomness and their memory here.
extern "C" int clock_gettime(clockid_t clock, timespec* time) {
  auto now = fiber::now().time_since_epoch();
  if (clock == CLOCK_REALTIME)
    now = page::wallClockAtOrigin + (fiber::now() - fiber::kOrigin);
  *time = {.tv_sec = now.count() / std::nano::den,
           .tv_nsec = static_cast<long>(now.count() % std::nano::den)};
  return 0;
}

extern "C" int getentropy(void* bytes, std::size_t size) {
  std::generate_n(static_cast<char*>(bytes), size,
                  [] { return fiber::random().below(256); });
  return 0;
}

// The members share one heap, so a lack of memory ends all of them.
void* operator new(std::size_t size) {
  void* const memory = std::malloc(std::max<std::size_t>(size, 1));
  if (memory == nullptr) tellOutOfMemory();  // which throws in JavaScript
  return memory;
}
