// Fuzzes the gateway. Every body must be rejected or converted to a valid message.
#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>

#include "etcdserver/encoding/json.hpp"
#include "etcdserver/gateway/gateway.hpp"
#include "etcdserver/rpc/checks.hpp"
#include "etcdserverpb/codec.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace pb = etcdserverpb;
  const std::string text(reinterpret_cast<const char*>(data), size);
  (void)etcdserver::fromBase64(text);
  RAFT_CHECK(etcdserver::fromBase64(etcdserver::toBase64(text)) == text, "it comes back");

  const std::string digits = etcdserver::integerDigits(text);
  RAFT_CHECK(etcdserver::integerDigits(digits) == digits, "an integer stays the same");
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t before = rest.size();
    etcdserver::takeJsonObject(rest);
    RAFT_CHECK(rest.size() < before, "every step consumes a part of the body");
  }

  const auto asked = [](std::string body) {
    return etcdserver::translate(
        {.method = "POST", .path = "/v3/kv/txn", .query = {}, .body = std::move(body)});
  };
  (void)asked(text);
  // Random input is rarely a JSON transaction, so the input is also decoded as protobuf.
  const auto txn = pb::unmarshal<pb::TxnRequest>(text);
  if (!txn) return 0;
  std::ignore = etcdserver::check(*txn, 128);
  const auto again = asked(etcdserver::toJson(*txn).dump());
  const auto* call = std::get_if<grpc::Request>(&again);
  // Protobuf lets a compare have several operands, but JSON does not.
  const auto* status = std::get_if<grpc::Status>(&again);
  if (status && status->message.ends_with("only one of alternatives")) return 0;
  RAFT_CHECK(call && call->message == pb::marshal(*txn), "JSON says the same");
  return 0;
}
