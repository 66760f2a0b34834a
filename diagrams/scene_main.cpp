// The main function of all scenes:
//
//   scene [NAME [TURNS]]    prints a scene's trace
//
// By default, the program plays its only scene with that scene's own turns.
#include <algorithm>
#include <cstdio>
#include <sstream>
#include <string_view>
#include <utility>

#include "scenes/scene.hpp"

namespace scenes {
namespace {

std::vector<Scene>& known() {
  static std::vector<Scene> scenes;
  return scenes;
}

const Scene* playing = nullptr;
Recorder* listening = nullptr;

std::vector<std::string> wordsOf(const std::string& text) {
  std::istringstream stream(text);
  std::vector<std::string> words;
  for (std::string word; stream >> word;) words.push_back(word);
  return words;
}

template <class Texts>
std::string list(const Texts& texts) {
  std::string out = "[";
  for (const std::string& text : texts) {
    out += (out.size() == 1 ? "\"" : ",\"") + text + "\"";
  }
  return out + "]";
}

}  // namespace

Recorder::Recorder(std::string title, std::vector<Lane> lanes,
                   std::vector<std::string> turns)
    : explore::Recorder(std::move(title), std::move(lanes)), turns_(std::move(turns)) {}

void Recorder::turn() {
  explore::scheduler().point(stage_);
  explore::scheduler().recordWrite(stage_);
}

void Recorder::took() {
  if (taken_.size() < size()) taken_.push_back(csp::threadName());
}

void Recorder::call(const std::string& text) {
  turn();
  explore::Recorder::call(text);
  took();
}

void Recorder::returns(const std::string& text) {
  turn();
  explore::Recorder::returns(text);
  took();
}

void Recorder::note(const std::string& lane, const std::string& text) {
  turn();
  explore::Recorder::note(lane, text);
  took();
}

void Recorder::openAfter(const char* lane, Kind kind, const char* channel) {
  opening_ = {lane, kind, channel};
}

void Recorder::close() {
  while (explore::scheduler().runOthers()) continue;
  isClosed_ = true;
}

void Recorder::on(const csp::Event& event) {
  if (isClosed_) return;
  if (opening_) {
    const bool isIt = opening_->lane == event.lane && opening_->kind == event.kind &&
                      opening_->channel == event.channel;
    if (isIt) opening_.reset();
    return;
  }
  falling_ = event.kind == Kind::Parked ? event.lane : "";
  const bool isSleep = event.kind == Kind::Parked || event.kind == Kind::Woken;
  if (isSleep && sleeper_ == event.lane) return;
  explore::Recorder::on(event);
  took();
}

// Chooses, in this order of preference: a thread that is parking, because a select queues
// several waiters before it blocks; the lane of the next turn; or the runnable lane that
// had the latest event, because it may hold a lock that the next lane needs.
int Recorder::choose(const explore::Decision& decision) {
  if (decision.threads == nullptr || opening_ || isClosed_) return 0;
  if (could_.size() <= size()) could_.resize(size() + 1);
  std::vector<std::string> lanes;
  for (int choice = 0; choice < decision.ways; ++choice) {
    const bool isTime = decision.threads[choice] == explore::kAdvanceClock;
    lanes.push_back(isTime ? "" : explore::scheduler().nameOf(decision.threads[choice]));
    if (!isTime) could_[size()].insert(lanes.back());
  }
  const auto choiceOf = [&](const std::string& lane) {
    if (lane.empty()) return -1;
    const auto found = std::ranges::find(lanes, lane);
    return found == lanes.end() ? -1 : static_cast<int>(found - lanes.begin());
  };
  if (choiceOf(falling_) >= 0) return choiceOf(falling_);
  if (size() < turns_.size() && choiceOf(turns_[size()]) >= 0)
    return choiceOf(turns_[size()]);
  for (auto spoke = taken_.rbegin(); spoke != taken_.rend(); ++spoke) {
    if (choiceOf(*spoke) >= 0) return choiceOf(*spoke);
  }
  return 0;
}

std::string Recorder::turnsAsJson() const {
  std::string out = "\"turns\":" + list(taken_) + ",\"could\":[";
  for (std::size_t i = 0; i < could_.size(); ++i) {
    out += (i == 0 ? "" : ",") + list(could_[i]);
  }
  return out + "]";
}

std::string Recorder::json() const {
  std::string trace = explore::Recorder::json();
  trace.pop_back();
  return trace + ",\n" + turnsAsJson() + "}";
}

Known::Known(Scene scene) {
  known().push_back(std::move(scene));
}

}  // namespace scenes

int main(int count, char** words) {
  using namespace scenes;
  const std::string_view name = count > 1 ? words[1] : known().front().name;
  const auto found = std::ranges::find(known(), name, &Scene::name);
  if (found == known().end())
    return std::fprintf(stderr, "there is no scene %s\n", words[1]), 2;
  playing = &*found;
  Recorder recorder(found->title, found->lanes,
                    wordsOf(count > 2 ? words[2] : found->turns));
  listening = &recorder;
  explore::scheduler().run([] { playing->play(*listening); }, recorder);
  const std::string& failure = explore::scheduler().failure();
  if (!failure.empty()) recorder.explore::Recorder::note("", failure);
  std::printf("%s\n", recorder.json().c_str());
  return 0;
}
