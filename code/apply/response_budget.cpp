// Tested by apply/response_budget_test.cpp.
#include "apply/response_budget.hpp"

namespace apply {

std::vector<mvcc::KeyValue> copyWithin(ResponseBudget* budget,
                                       std::span<const mvcc::KeyValue* const> records,
                                       bool keysOnly) {
  std::size_t bytes = 0;
  for (const mvcc::KeyValue* kv : records) {
    bytes += responseCost(kv->key.size() + (keysOnly ? 0 : kv->value.size()));
  }
  if (budget != nullptr && !budget->reserve(bytes)) return {};
  std::vector<mvcc::KeyValue> copies;
  copies.reserve(records.size());
  for (const mvcc::KeyValue* kv : records) {
    copies.push_back(*kv);
    if (keysOnly) copies.back().value = {};
  }
  return copies;
}

}  // namespace apply
