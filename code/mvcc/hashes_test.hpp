// A history of etcdctl commands, with the hash that a real etcd returned for each
// `hashkv`. The check `hashkv` replays the history.
#pragma once

#include <string_view>

namespace mvcc {

inline constexpr std::string_view kHistory = R"(
put colour blue
put size small
hashkv 3 3791736601
put colour red
del colour
put shape round
hashkv 2 5059528
hashkv 5 3703324357
hashkv 6 851085816
compact 4
hashkv 5 2041019254
hashkv 6 3847660779
put colour green
put colours many
del a z
hashkv 8 3923628196
hashkv 9 4273978068
compact 8
hashkv 9 502959689
put colour blue
hashkv 9 502959689
hashkv 10 1743578206
compact 9
hashkv 10 3118116059
del colour
compact 11
put colour blue
del colour
hashkv 13 4252018954
put size small
compact 14
del size
hashkv 15 1392339705
)";

}  // namespace mvcc
