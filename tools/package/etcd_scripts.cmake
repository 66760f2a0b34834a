# CTest reads this file before it runs the tests. It points them to the pinned checkout of
# etcd-io/raft in the user's cache, as tools/book/checks/etcd_scripts.py does for ./book test.
file(STRINGS "${CMAKE_CURRENT_LIST_DIR}/../weave/etcd/links.py" pinned REGEX "\"raft\": Repository")
string(REGEX REPLACE ".*\"([0-9a-f]+)\".*" "\\1" commit "${pinned}")
set(cache "$ENV{XDG_CACHE_HOME}")
if(NOT cache)
  set(cache "$ENV{HOME}/.cache")
endif()
set(checkout "${cache}/raft-step-by-step/etcd-source/${commit}")
if("$ENV{RAFT_PEER_SCENARIOS}" STREQUAL "" AND IS_DIRECTORY "${checkout}")
  set(ENV{RAFT_PEER_SCENARIOS} "${checkout}")
endif()
