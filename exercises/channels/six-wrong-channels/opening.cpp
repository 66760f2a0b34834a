// Six wrong channels: one test per guarantee. Each test runs in many thread schedules.
#include <gtest/gtest.h>

#include <optional>

#include "csp/channel.hpp"
#include "explore/test.hpp"

namespace {

using csp::Channel;
using csp::waitUntil;
using explore::Thread;
