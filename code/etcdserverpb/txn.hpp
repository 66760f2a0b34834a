// Transaction messages. If all comparisons hold, a transaction runs one list of
// operations, and otherwise the other list. An operation may be a nested transaction.
//
// etcd: api/etcdserverpb/rpc.proto. Tested by etcdserverpb/codec_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "etcdserverpb/kv.hpp"

namespace etcdserverpb {

/// The operator that compares a key's field (left) with the client's operand (right).
enum class CompareResult : std::int32_t { Equal, Greater, Less, NotEqual };

/// The field of a key that a comparison examines.
enum class CompareTarget : std::int32_t { Version, Create, Mod, Value, Lease };

/// A condition on a key, or on every key in a range. `target` selects the operand field.
struct Compare {
  CompareResult result = {};
  CompareTarget target = {};
  std::string key = {};
  std::int64_t version = 0;
  std::int64_t createRevision = 0;
  std::int64_t modRevision = 0;
  base::Bytes value = {};
  std::int64_t lease = 0;
  std::string rangeEnd = {};

  static void fields(auto& m, auto field) {
    field(1, "result", m.result);
    field(2, "target", m.target);
    field(3, "key", m.key);
    field(4, "version", m.version);
    field(5, "create_revision", m.createRevision);
    field(6, "mod_revision", m.modRevision);
    field(7, "value", m.value);
    field(8, "lease", m.lease);
    field(64, "range_end", m.rangeEnd);
  }
};

struct RequestOp;
struct ResponseOp;

/// A transaction, which runs `success` if all comparisons hold and `failure` otherwise.
struct TxnRequest {
  std::vector<Compare> compare;
  std::vector<RequestOp> success;
  std::vector<RequestOp> failure;

  static void fields(auto& m, auto field) {
    field(1, "compare", m.compare);
    field(2, "success", m.success);
    field(3, "failure", m.failure);
  }
};

/// The branch that a transaction took, and one response for each of its operations.
struct TxnResponse {
  ResponseHeader header = {};
  bool succeeded = false;
  std::vector<ResponseOp> responses;

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "succeeded", m.succeeded);
    field(3, "responses", m.responses);
  }
};

/// One operation of a transaction.
struct RequestOp {
  std::variant<std::monostate, RangeRequest, PutRequest, DeleteRangeRequest, TxnRequest>
      request = {};

  static void fields(auto& m, auto field) {
    field(1, "request_range", oneOf<RangeRequest>(m.request));
    field(2, "request_put", oneOf<PutRequest>(m.request));
    field(3, "request_delete_range", oneOf<DeleteRangeRequest>(m.request));
    field(4, "request_txn", oneOf<TxnRequest>(m.request));
  }
};

/// The response to one operation of a transaction.
struct ResponseOp {
  std::variant<std::monostate, RangeResponse, PutResponse, DeleteRangeResponse,
               TxnResponse>
      response = {};

  static void fields(auto& m, auto field) {
    field(1, "response_range", oneOf<RangeResponse>(m.response));
    field(2, "response_put", oneOf<PutResponse>(m.response));
    field(3, "response_delete_range", oneOf<DeleteRangeResponse>(m.response));
    field(4, "response_txn", oneOf<TxnResponse>(m.response));
  }
};

}  // namespace etcdserverpb
