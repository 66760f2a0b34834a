// Encodes and decodes the digests that members exchange. Tested by
// etcdserver/peers/digests_test.cpp.
#include "etcdserver/peers/digests.hpp"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>

#include "base/text.hpp"

namespace etcdserver {
namespace {

constexpr std::uint64_t kMaxSubtractedBytes = 32U << 20U;

// Go omits a field whose value is 0, so an absent field has the value `ifAbsent`.
std::optional<std::int64_t> integerIn(const nlohmann::json& object, const char* name,
                                      std::optional<std::int64_t> ifAbsent = {}) {
  const auto found = object.find(name);
  if (found == object.end()) return ifAbsent;
  if (!found->is_number_integer()) return std::nullopt;
  return found->get<std::int64_t>();
}

// Prometheus prints a gauge as a double, such as 1.234567e+06, which is exact below 2^53.
std::optional<std::int64_t> gaugeIn(std::string_view metrics, std::string_view name) {
  const std::string prefix = base::text("\n", name, " ");
  const std::size_t at = metrics.find(prefix);
  if (at == std::string_view::npos) return std::nullopt;
  const char* const end = metrics.data() + metrics.size();
  double value = -1;
  const char* next = std::from_chars(metrics.data() + at + prefix.size(), end, value).ptr;
  if (next == end || *next != '\n' || !(value >= 0 && value < 0x1p53)) return {};
  return static_cast<std::int64_t>(value);
}

}  // namespace

Position positionOf(const apply::State& state) {
  return {.applied = static_cast<std::int64_t>(state.consistentIndex),
          .revision = state.kv.currentRev(),
          .compactRevision = std::max<std::int64_t>(state.kv.compactRev(), 0),
          .authRevision = static_cast<std::int64_t>(state.auth->revision())};
}

// The sum omits the tombstones at the compaction revision, because a store that came from
// an older etcd lacks them.
std::optional<Digest> sumAt(const mvcc::Store& kv, std::int64_t revision) {
  if (kv.isCompacting() || revision < kv.compactRev() || revision > kv.currentRev()) {
    return std::nullopt;
  }
  const mvcc::Bucket& all = kv.bucket();
  mvcc::Bucket omitted;
  for (auto each = all.from(kv.compactRev()); each != all.end(); ++each) {
    const auto& [at, record] = *each;
    if (at.revision.main != kv.compactRev()) break;
    if (at.isTombstone) omitted.emplace(at, record);
  }
  const std::uint64_t maxBytes = omitted.bytes() + kMaxSubtractedBytes;
  for (auto each = all.from(revision + 1); each != all.end(); ++each) {
    omitted.emplace((*each).first, (*each).second);
    if (omitted.bytes() > maxBytes) return std::nullopt;
  }
  return Digest{revision, kv.compactRev(), all.sum() - omitted.sum()};
}

bool hasStableHash(const mvcc::Store& kv, std::int64_t revision) {
  const std::string zero(1, '\0');
  return kv.compactRev() <= 0 || kv.view({zero, zero}, revision, 1)->count > 0;
}

std::optional<Digest> hashAt(const mvcc::Store& kv, std::int64_t revision) {
  const base::Result<std::uint32_t> hash = kv.hashByRev(revision);
  if (revision <= 0 || !hash || !hasStableHash(kv, revision)) return std::nullopt;
  return Digest{revision, kv.compactRev(), *hash};
}

std::string encodeSumResponse(const PeerReport& report) {
  const Position& position = report.position;
  nlohmann::ordered_json out = {{"applied", *position.applied},
                                {"revision", *position.revision},
                                {"compact_revision", *position.compactRevision},
                                {"auth_revision", *position.authRevision}};
  if (report.digest) {
    out["sum"] = {{"revision", report.digest->revision},
                  {"compact_revision", report.digest->compactRevision},
                  {"value", report.digest->value}};
  }
  return out.dump();
}

std::optional<PeerReport> decodeSumResponse(std::string_view body) {
  const auto json = nlohmann::json::parse(body, nullptr, false);
  PeerReport report{{integerIn(json, "applied"), integerIn(json, "revision"),
                     integerIn(json, "compact_revision"),
                     integerIn(json, "auth_revision")}};
  if (!report.position.revision) return std::nullopt;
  const auto sum = json.find("sum");
  if (sum == json.end()) return report;
  const auto revision = integerIn(*sum, "revision");
  const auto compactRevision = integerIn(*sum, "compact_revision");
  const auto value = integerIn(*sum, "value");
  if (!revision || !compactRevision || !value) return std::nullopt;
  report.digest = {*revision, *compactRevision, static_cast<std::uint64_t>(*value)};
  return report;
}

// etcd 3.4 and 3.5 do not say which revision they have hashed.
std::optional<PeerReport> decodeHashResponse(std::string_view body,
                                             std::int64_t revision) {
  const auto json = nlohmann::json::parse(body, nullptr, false);
  const auto header = json.find("header");
  if (header == json.end()) return std::nullopt;
  const auto current = integerIn(*header, "revision");
  const auto compactRevision = integerIn(json, "compact_revision", 0);
  const auto hash = integerIn(json, "hash", 0);
  if (!current || !compactRevision || !hash) return std::nullopt;
  return PeerReport{{.revision = current, .compactRevision = compactRevision},
                    Digest{revision > 0 ? revision : *current, *compactRevision,
                           static_cast<std::uint64_t>(*hash)}};
}

std::optional<Position> positionInMetrics(std::string_view first, std::string_view second,
                                          raft::NodeId id) {
  const std::string name =
      base::text("etcd_server_id{server_id=\"", raft::hex(id), "\"}");
  if (gaugeIn(first, name) != 1 || gaugeIn(second, name) != 1) return std::nullopt;
  return Position{.applied = gaugeIn(first, "etcd_server_proposals_applied_total"),
                  .revision = gaugeIn(second, "etcd_debugging_mvcc_current_revision"),
                  .authRevision = gaugeIn(second, "etcd_debugging_auth_revision")};
}

}  // namespace etcdserver
