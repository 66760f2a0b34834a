// Problem: the reason why a conversion was rejected, and what the operator can do.
//
// Tested by the other tests in etcdserver/convert.
#pragma once

#include <optional>
#include <string>

namespace etcdserver::convert {

/// The two halves of the line that a failed command prints.
struct Problem {
  std::string cause;   ///< What is wrong, including the name of the file.
  std::string remedy;  ///< What the operator should do next.
};

/// The result of a step of a conversion. It is empty if the step has succeeded.
using MaybeProblem = std::optional<Problem>;

}  // namespace etcdserver::convert
