// Classifies the gRPC methods by how long their calls last.
#include "etcdserver/rpc/methods.hpp"

#include <map>

namespace etcdserver {

using grpc::CallKind;

CallKind kindOf(std::string_view method) {
  static const std::map<std::string_view, CallKind> kKinds = {
#if STAGE >= LEASE
    {kLeaseKeepAlive, CallKind::KeepAlive},
    {kHealthWatch, CallKind::KeepAlive},
#endif
#if STAGE >= WATCH
    {kWatch, CallKind::LongLived},
    {kRangeStream, CallKind::LongLived},
    {kLock, CallKind::LongLived},
    {kCampaign, CallKind::LongLived},
    {kObserve, CallKind::LongLived},
#endif
    {kSnapshot, CallKind::LongLived}
  };
  const auto found = kKinds.find(method);
  return found == kKinds.end() ? CallKind::Short : found->second;
}

}  // namespace etcdserver
