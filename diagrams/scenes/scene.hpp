// Scene: a small program with two or three threads, each drawn as one lane of a diagram.
//
// The real channels report their operations, and the program adds calls, returns and
// notes.
//
// A scene selects one of the possible schedules through its `turns`, which name the lane
// of each recorded event. In the page, the reader can choose other turns.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "csp/channel.hpp"
#include "explore/decision.hpp"
#include "explore/recorder.hpp"
#include "explore/scheduler.hpp"
#include "explore/thread.hpp"

namespace scenes {

using explore::Lane;
using explore::Thread;
using Kind = csp::Event::Kind;

/// Records the events of a scene, and schedules its threads according to `turns`.
class Recorder final : public explore::Recorder, public explore::Chooser {
 public:
  /// After the last of `turns`, any runnable thread may continue.
  Recorder(std::string title, std::vector<Lane> lanes, std::vector<std::string> turns);

  /// Records a call by the running thread.
  void call(const std::string& text);

  /// Records that the running thread returns from its call.
  void returns(const std::string& text = "");

  /// Adds a note to a lane, or across the whole diagram if `lane` is empty.
  void note(const std::string& lane, const std::string& text);

  /// Ignores the channels' events up to and including the given one.
  void openAfter(const char* lane, Kind kind, const char* channel);

  /// Omits the park and wake events of this lane.
  void hideSleep(const char* lane) { sleeper_ = lane; }

  /// Waits until no other thread can run, and stops recording, so that cleanup is not
  /// drawn.
  void close();

  /// Returns the trace, with the lane of each event and the lanes that could have run.
  std::string json() const;

  int choose(const explore::Decision& decision) override;
  void on(const csp::Event& event) override;

 private:
  struct Moment {
    std::string lane;
    Kind kind;
    std::string channel;
  };

  void turn();
  void took();
  std::string turnsAsJson() const;

  const std::vector<std::string> turns_;
  std::vector<std::string> taken_;            // the lane of each event
  std::vector<std::set<std::string>> could_;  // runnable lanes before each event
  std::optional<Moment> opening_;
  std::string sleeper_;
  std::string falling_;  // has queued a waiter, and runs until it blocks
  bool isClosed_ = false;
  explore::SharedObject stage_;  // gives each call and note a scheduling point
};

/// The definition of a scene. Each program in this folder has one.
struct Scene {
  const char* name;
  const char* title;
  std::vector<Lane> lanes;
  const char* turns;  ///< Lane IDs, separated by spaces.
  void (*play)(Recorder& recorder);
};

/// Registers a scene with the main function.
struct Known {
  explicit Known(Scene scene);
};

}  // namespace scenes
