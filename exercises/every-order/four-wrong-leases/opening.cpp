// Four wrong leases: one test per guarantee. Each test runs in many schedules.
#include <gtest/gtest.h>

#include "explore/lease_model.hpp"
#include "explore/test.hpp"

namespace {

using explore::kGrantedTtl;
using explore::Thread;
using Model = explore::LeaseModel<>;
