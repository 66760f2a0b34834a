# A file's name says what becomes of it, and a new one is found by itself:
#
#   ROOM/x.cpp        goes into the library ROOM
#   ROOM/x_test.cpp   goes into the program ROOM_test
#   ROOM/x_main.cpp   makes the program x
if(BOOK_SWITCHES)  # what ./book adds when it builds a tree for itself
  include(${BOOK_SWITCHES})
endif()

add_library(book_includes INTERFACE)
target_include_directories(book_includes INTERFACE ${CMAKE_CURRENT_SOURCE_DIR})
target_compile_features(book_includes INTERFACE cxx_std_23)
if(Threads_FOUND)
  target_link_libraries(book_includes INTERFACE Threads::Threads)
endif()
# A tree of your own has holes, and this says how a program stops at one.
set(yours ${CMAKE_CURRENT_SOURCE_DIR}/yours.hpp)
if(EXISTS ${yours})
  target_compile_options(book_includes INTERFACE "SHELL:-include \"${yours}\"")
endif()

# The explorer defines its own `checkFailed` and links the rest of `base`, so a unity build must
# keep this file in an object of its own.
set_source_files_properties(base/check.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

find_package(GTest)
include(GoogleTest)
# Failed tests print enumerators and errors by name.
add_library(test_printers INTERFACE IMPORTED)
target_compile_options(
  test_printers INTERFACE "SHELL:-include \"${CMAKE_CURRENT_SOURCE_DIR}/base/printers_test.hpp\"")
#if STAGE >= MESSAGES
option(BOOK_FUZZ "ROOM/x_fuzz.cpp makes the program x_fuzz; needs clang" OFF)
#endif
#if STAGE >= SCENARIO

# Scripts are read where they stand.
set_source_files_properties(
  rafttest/testdata_test.cpp PROPERTIES COMPILE_DEFINITIONS BOOK_ROOT="${PROJECT_SOURCE_DIR}")
#endif

# Each of these links `libraries`: the room at hand, and those before it.
function(add_tests name)
  if(ARGN AND TARGET GTest::gmock)  # Debian has it in a package of its own
    add_executable(${name} ${ARGN})
    target_link_libraries(${name} PRIVATE ${libraries} test_printers GTest::gmock GTest::gtest_main)
    if(room IN_LIST pure_rooms)  # which takes two thirds of the time
      target_compile_options(${name} PRIVATE -fno-exceptions)
    endif()
    gtest_discover_tests(
      ${name} DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60 PROPERTIES TIMEOUT 120)
  endif()
endfunction()

function(add_programs sources)
  foreach(source IN LISTS sources)
    get_filename_component(name ${source} NAME_WE)
    string(REGEX REPLACE "_main$" "" name ${name})
    add_executable(${name} ${source})
    target_link_libraries(${name} PRIVATE ${libraries} ${ARGN})
  endforeach()
endfunction()

set(libraries book_includes)
foreach(room IN LISTS rooms)
  files_of(sources code/${room}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "(_test|_main|_fuzz)\\.cpp$")
  if(sources)
    add_library(${room} STATIC ${sources})
    add_library(raft_step_by_step::${room} ALIAS ${room})
    target_link_libraries(${room} PUBLIC ${libraries} ${${room}_links})
    if(room IN_LIST pure_rooms)
      target_compile_options(${room} PRIVATE -fno-exceptions -fno-rtti)
    endif()
    list(PREPEND libraries ${room})
  endif()

  files_of(tests code/${room}/*_test.cpp)
#if STAGE >= MESSAGES
  list(FILTER tests EXCLUDE REGEX "/(oracle|on_lmdb)_test\\.cpp$")  # they need more: see below
#endif
  add_tests(${room}_test ${tests})
  files_of(mains code/${room}/*_main.cpp)
  add_programs("${mains}")
#if STAGE >= MESSAGES
  if(BOOK_FUZZ AND sources)
    target_compile_options(${room} PRIVATE -fsanitize=fuzzer-no-link)
    files_of(fuzzers code/${room}/*_fuzz.cpp)
    add_programs("${fuzzers}" -fsanitize=fuzzer)
  endif()
#endif
endforeach()
set(BOOK_LIBRARIES ${libraries} PARENT_SCOPE)
#if STAGE >= THREE_PROCESSES

# The folders programs/ and bench/ are not libraries. Each of their programs links the modules that
# it includes, and is left out if one of those modules cannot be built.
function(add_program_outside_modules source)
  file(STRINGS ${source} libraries REGEX "^#include \"[a-z]+/")
  list(TRANSFORM libraries REPLACE "^#include \"([a-z]+)/.*$" "\\1")
  list(REMOVE_ITEM libraries bench)
  set(missing ${libraries})
  list(REMOVE_ITEM missing ${rooms})
  if(NOT missing)
    add_programs(${source})
  endif()
endfunction()

files_of(products code/programs/*_main.cpp)
files_of(load_generators code/bench/*_main.cpp)
foreach(source IN LISTS products load_generators)
  add_program_outside_modules(${source})
endforeach()
#endif
#if STAGE >= API
if(TARGET raftetcd)
  target_link_libraries(raftetcd PRIVATE ${raftetcd_links})
endif()
#endif
#if STAGE >= SELECT

find_package(benchmark QUIET)
if(benchmark_FOUND)
  files_of(benches code/bench/*_bench.cpp)
  list(FILTER benches EXCLUDE REGEX "/canonical_bench")  # no room's
  add_programs("${benches}" benchmark::benchmark_main)
endif()
#endif
#if STAGE >= READY

# One benchmark measures a peer in C, where Debian's libraft-dev is.
find_library(CANONICAL_RAFT raft)
find_path(CANONICAL_RAFT_H raft.h)
if(benchmark_FOUND AND CANONICAL_RAFT AND CANONICAL_RAFT_H)
  add_executable(canonical_bench bench/canonical_bench.cpp)
  target_link_libraries(
    canonical_bench PRIVATE ${CANONICAL_RAFT} book_includes benchmark::benchmark_main)
endif()
#endif
#if STAGE >= DATABASE_FILE

# One exercise keeps the store in LMDB.
find_library(LMDB lmdb)
if(LMDB AND TARGET backend_test)
  files_of(tests code/backend/on_lmdb_test.cpp)
  target_sources(backend_test PRIVATE ${tests})
  target_link_libraries(backend_test PRIVATE ${LMDB})
endif()
#endif
#if STAGE >= CHANNEL

# The explorer: csp and node once more, on a machine that decides which thread goes on. Its header
# stands in explore/machine, before the usual one.
files_of(explorer code/explore/*.cpp)
if(explorer AND Threads_FOUND AND NOT BOOK_SANITIZE)
  list(FILTER explorer EXCLUDE REGEX "/explore/page/|/explore/test\\.cpp$")
  files_of(explored_csp code/csp/*.cpp)
  files_of(explored_node code/node/*.cpp)
  list(APPEND explorer ${explored_csp} ${explored_node})
  list(FILTER explorer EXCLUDE REGEX "(_test|_main)\\.cpp$")
  add_library(explorer STATIC EXCLUDE_FROM_ALL ${explorer})
  target_include_directories(explorer BEFORE PUBLIC ${CMAKE_CURRENT_SOURCE_DIR}/explore/machine)
  target_compile_options(explorer PRIVATE -U_FORTIFY_SOURCE)  # longjmp leads to other stacks here
  list(FILTER libraries INCLUDE REGEX "^(raft|raftpb|base|book_includes)$")
  target_link_libraries(explorer PUBLIC ${libraries})
  if(TARGET GTest::gmock)
    add_library(explored_tests STATIC EXCLUDE_FROM_ALL explore/test.cpp)
    target_link_libraries(explored_tests PUBLIC explorer GTest::gmock GTest::gtest_main)
    set(room explore)
    set(libraries explored_tests)
    files_of(tests code/explore/*_test.cpp)
    add_tests(explore_test ${tests})
  endif()
endif()
#endif
#if STAGE >= EVERY_ORDER

# Two programs run under the explorer. The third, lease_race, runs on real threads.
if(TARGET explorer)
  set(libraries explorer)
  files_of(mains code/explore/*_main.cpp)
  list(FILTER mains EXCLUDE REGEX "/lease_race_main")
  add_programs("${mains}")
  set(libraries base book_includes)
  files_of(mains code/explore/lease_race_main.cpp)
  add_programs("${mains}")
endif()
#endif
#if STAGE >= MESSAGES

# The codec's oracle: protobuf itself, from a description of the same messages. What it generates
# is not ours to warn about.
files_of(oracle code/raftpb/oracle/*_test.cpp)
if(oracle AND TARGET GTest::gmock)
  find_package(Protobuf QUIET)
  if(Protobuf_FOUND)
    protobuf_generate_cpp(generated headers ${CMAKE_CURRENT_SOURCE_DIR}/raftpb/oracle/raft.proto)
    set_source_files_properties(${generated} PROPERTIES COMPILE_OPTIONS -w)
    set(room oracle)
    set(libraries raftpb base ${Protobuf_LIBRARIES})
    add_tests(raftpb_oracle_test ${oracle} ${generated})
    target_include_directories(
      raftpb_oracle_test SYSTEM PRIVATE ${CMAKE_CURRENT_BINARY_DIR} ${Protobuf_INCLUDE_DIRS})
  else()
    message(STATUS "No protobuf: the codec is not compared with it (libprotobuf-dev, protobuf-compiler)")
  endif()
endif()
#endif
