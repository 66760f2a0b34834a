// Validates the Options of a replica. Tested by raftembed/startup_test.cpp.
#pragma once

#include <string>

#include "raftembed/replica.hpp"

namespace raftembed {

/// Returns the first mistake in `options` and its remedy, or "" if there is none.
std::string checkOptions(const Options& options);

/// Returns why `url` cannot be a replica's URL under these `options`, or "" if it can.
std::string checkUrl(const std::string& url, const Options& options);

}  // namespace raftembed
