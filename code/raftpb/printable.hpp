// Which characters Go prints as they are.
#pragma once

#include <cstdint>
#include <string_view>

namespace raftpb {

/// What Go's strconv.IsPrint says of a character beyond ASCII: is it a letter, a mark, a
/// number, a sign or a symbol, and no space?
bool isPrint(std::uint32_t character);
#if STAGE >= JOIN_ETCD

/// Returns whether `bytes` are valid UTF-8, which excludes surrogates and overlong forms.
bool isUtf8(std::string_view bytes);
#endif

}  // namespace raftpb
