// Four wrong selects: one test for each guarantee that a faulty version breaks.
#include <gtest/gtest.h>

#include "csp/channel.hpp"
#include "csp/select.hpp"
#include "explore/explore.hpp"
#include "explore/test.hpp"

namespace {

using csp::Channel;
using csp::otherwise;
using explore::Thread;
