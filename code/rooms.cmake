# The rooms, lowest first. A room is a folder and a library; it may include only rooms before it.
set(rooms base fs bolt csp raftpb mvcc etcdserverpb raft rafttest wal apply lease watch
    apiserver snap rafthttp raftnet grpc node server raftembed backend raftdaemon etcdserver kv sim)
# No exceptions, no RTTI: they also run in a browser.
set(pure_rooms base raftpb mvcc etcdserverpb raft rafttest apply lease watch apiserver)
#if STAGE >= AUTH

# The module auth is pure, and comes before apply, which checks permissions.
list(FIND rooms apply position)
list(INSERT rooms ${position} auth)
list(FIND pure_rooms apply position)
list(INSERT pure_rooms ${position} auth)
#endif

find_package(Threads)
if(NOT Threads_FOUND)
  set(rooms ${pure_rooms})
endif()
#if STAGE >= TRANSPORT

# Members talk by HTTP, and prove who they are by TLS.
find_package(OpenSSL QUIET)
find_library(CPP_HTTPLIB cpp-httplib)
find_library(MICROHTTPD microhttpd)
find_library(GNUTLS gnutls)  # which comes with it
find_path(JSON_HPP nlohmann/json.hpp)
find_path(CLI_HPP CLI/CLI.hpp)
set(rafthttp_links ${CPP_HTTPLIB} OpenSSL::SSL)
set(raftnet_links ${MICROHTTPD} ${GNUTLS})
if(NOT OpenSSL_FOUND OR NOT CPP_HTTPLIB OR NOT JSON_HPP)
  list(REMOVE_ITEM rooms rafthttp raftnet grpc server raftembed backend raftdaemon etcdserver kv
       sim)
  message(STATUS "No network: it needs libcpp-httplib-dev, libssl-dev, nlohmann-json3-dev")
endif()
if(NOT MICROHTTPD OR NOT GNUTLS OR NOT CLI_HPP)
  list(REMOVE_ITEM rooms raftnet grpc raftdaemon etcdserver kv sim)
  message(STATUS "No raftkv or raftetcd: they need libmicrohttpd-dev, libcli11-dev")
endif()
#endif
#if STAGE >= THREE_PROCESSES

find_library(YAML yaml)
set(raftdaemon_links ${YAML})
if(NOT YAML)
  list(REMOVE_ITEM rooms raftdaemon etcdserver kv sim)
  message(STATUS "No raftkv or raftetcd: they need libyaml-dev")
endif()
#endif
#if STAGE >= API

find_library(NGHTTP2 nghttp2)
set(grpc_links ${NGHTTP2})
if(NOT NGHTTP2)
  list(REMOVE_ITEM rooms grpc etcdserver)
  message(STATUS "No raftetcd: it needs libnghttp2-dev")
endif()

# After a large compaction, glibc's allocator sorts the freed blocks for tenths of a second at a
# time, so the program raftetcd links jemalloc. No library does. Sanitizers bring their own
# allocator, and a parent project may use them without our knowledge.
option(BOOK_JEMALLOC "raftetcd uses jemalloc if it is installed" ON)
set(raftetcd_links "")
string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
if(BOOK_JEMALLOC AND PROJECT_IS_TOP_LEVEL AND NOT BOOK_SANITIZE
   AND NOT "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${build_type}}" MATCHES "-fsanitize")
  find_library(JEMALLOC jemalloc)
  if(JEMALLOC)
    set(raftetcd_links ${JEMALLOC})
  else()
    message(STATUS "No libjemalloc-dev: a large compaction delays raftetcd's requests longer")
  endif()
endif()
#endif
#if STAGE >= LEASE

find_library(LIBZ z)
list(APPEND grpc_links ${LIBZ})
if(NOT LIBZ)
  list(REMOVE_ITEM rooms grpc etcdserver)
  message(STATUS "No raftetcd: it needs zlib1g-dev")
endif()

find_library(WSLAY wslay)
set(etcdserver_links ${WSLAY})
if(NOT WSLAY)
  list(REMOVE_ITEM rooms etcdserver)
  message(STATUS "No raftetcd: it needs libwslay-dev")
endif()
#endif
#if STAGE >= AUTH

find_library(CRYPT crypt)
list(APPEND etcdserver_links ${CRYPT})
if(NOT CRYPT)
  list(REMOVE_ITEM rooms etcdserver)
  message(STATUS "No raftetcd: it needs libcrypt-dev")
endif()
#endif

# The files that match a pattern, in a folder and below it.
function(files_of out pattern)
  string(REPLACE "[" "[[]" root "${PROJECT_SOURCE_DIR}")  # the book may lie in a folder with one
  file(GLOB_RECURSE found CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} "${root}/${pattern}")
#if STAGE >= TOUR
#else
  list(REMOVE_ITEM found ${BOOK_ABSENT} "")  # not alive at the stage being built
#endif
  list(TRANSFORM found PREPEND ${PROJECT_SOURCE_DIR}/)
  set(${out} ${found} PARENT_SCOPE)
endfunction()
