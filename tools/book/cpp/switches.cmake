# The options of the tools' builds and of the repository's build. code/CMakeLists.txt reads this
# file first, and it changes the targets once the tree's own files have made them.
#
#   BOOK_WERROR     warnings are errors
#   BOOK_ALONE      sources that change often, where a room is compiled as one text
#   BOOK_TESTS      the files of tests to compile, as code/…; empty = all of them
#   BOOK_EXERCISE   a test file to build as a target exercise_ROOM
#   BOOK_HEADERS    a folder with headers to put before sources: see headers.py
#   BOOK_PRECOMPILE CMake itself precompiles those headers: see tools/package/repository.cmake
#   BOOK_PAGE       a file to build as the module `page`: what pages call in WebAssembly
# These folders include the third-party headers for HTTP and JSON.
set(network_rooms rafthttp raftnet server raftembed raftdaemon etcdserver kv programs)
# The headers that are precompiled. headers.py reads these three lists too.
set(standard_headers algorithm array cstddef cstdint functional iterator limits map memory optional
    set span string string_view utility variant vector)
set(thread_headers atomic chrono condition_variable mutex thread)
set(network_headers nlohmann/json.hpp httplib.h)
if(BOOK_TESTS AND NOT BOOK_TESTS MATCHES "/oracle/")
  set(CMAKE_DISABLE_FIND_PACKAGE_Protobuf ON)
endif()

# Readers' trees of earlier releases do not exclude base/check.cpp from unity builds themselves.
set_source_files_properties(base/check.cpp ${BOOK_ALONE} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# These tests drop the Error of a helper, which nodiscard_error.hpp turns into a warning. They were
# written before that rule and are exempt from it.
set_source_files_properties(
  raft/raft_append_test.cpp raft/raft_paper_replication_test.cpp raft/raft_replicate_test.cpp
  PROPERTIES COMPILE_OPTIONS -Wno-unused-result)

# Where many trees are built, what most sources include is compiled once for all of them. Each source
# has its own includes all the same, and compiles without.
function(begin_with header target)
  if(BOOK_HEADERS AND TARGET ${target})
    target_compile_options(${target} PRIVATE -include ${BOOK_HEADERS}/${header}.hpp)
  elseif(BOOK_PRECOMPILE AND TARGET ${target})
    if(NOT TARGET precompiled_${header})
      add_precompiled_header(${header})
    endif()
    target_precompile_headers(${target} REUSE_FROM precompiled_${header})
    # g++ ignores a precompiled header after another forced include, so the header has the printers.
    get_property(linked TARGET ${target} PROPERTY LINK_LIBRARIES)
    list(REMOVE_ITEM linked test_printers)
    set_property(TARGET ${target} PROPERTY LINK_LIBRARIES ${linked})
  endif()
endfunction()

# Defines the target precompiled_HEADER, which has the same flags as the targets that reuse it.
function(add_precompiled_header header)
  set(target precompiled_${header})
  file(CONFIGURE OUTPUT precompiled.cpp CONTENT "")
  add_library(${target} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/precompiled.cpp)
  target_link_libraries(${target} PRIVATE book_includes)
  set(included ${standard_headers})
  if(NOT header STREQUAL "pure")
    list(APPEND included ${thread_headers})
  endif()
  if(header MATCHES "tests$")
    list(APPEND included gtest/gtest.h base/printers_test.hpp)
    target_link_libraries(${target} PRIVATE GTest::gmock)
  endif()
  if(header MATCHES "^network")
    list(APPEND included ${network_headers})
  endif()
  if(header STREQUAL "pure")
    target_compile_options(${target} PRIVATE -fno-exceptions -fno-rtti)
  elseif(header STREQUAL "pure_tests")
    target_compile_options(${target} PRIVATE -fno-exceptions)
  endif()
  list(TRANSFORM included REPLACE ".+" "#include <\\0>\n")
  string(JOIN "" text "#define CPPHTTPLIB_OPENSSL_SUPPORT\n" ${included})  # as in rafthttp
  file(CONFIGURE OUTPUT ${target}.hpp CONTENT "${text}")
  target_precompile_headers(${target} PRIVATE ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/nodiscard_error.hpp
                                              ${CMAKE_CURRENT_BINARY_DIR}/${target}.hpp)
endfunction()

function(begin_programs_with folder)
  set(header threaded)
  if(folder IN_LIST network_rooms)
    set(header network)
  endif()
  files_of(mains code/${folder}/*_main.cpp)
  list(TRANSFORM mains REPLACE ".*/([^/]*)_main\\.cpp$" "\\1")
  foreach(program IN LISTS mains)
    begin_with(${header} ${program})
  endforeach()
endfunction()

function(switch_room room)
  set(library threaded)
  set(tests tests)
  if(room IN_LIST pure_rooms)
    set(library pure)
    set(tests pure_tests)
  elseif(room IN_LIST network_rooms)
    set(library network)
    set(tests network_tests)
  endif()
  begin_with(${library} ${room})
  begin_programs_with(${room})
  choose_tests(${room})
  if(BOOK_EXERCISE)
    add_executable(exercise_${room} EXCLUDE_FROM_ALL ${BOOK_EXERCISE})
    compile_as_tests(exercise_${room} ${room})
    # A reader's tree may lack rafthttp, which links OpenSSL. The early stages have neither.
    if(room IN_LIST network_rooms AND TARGET OpenSSL::SSL)
      target_link_libraries(exercise_${room} PRIVATE OpenSSL::SSL)
    endif()
  endif()
  foreach(target ${room}_test ${room}_test_others exercise_${room})
    begin_with(${tests} ${target})
  endforeach()
endfunction()

# With the room and those below it, no others.
function(compile_as_tests target room)
  target_link_libraries(${target} PRIVATE ${libraries} GTest::gmock GTest::gtest_main)
  if(room STREQUAL "backend" AND LMDB)
    target_link_libraries(${target} PRIVATE ${LMDB})
  endif()
  if(room IN_LIST pure_rooms)
    target_compile_options(${target} PRIVATE -fno-exceptions)
  endif()
endfunction()

# Tests that BOOK_TESTS omits are not compiled. They are moved to a separate library, so that their
# compile commands are still known.
function(choose_tests room)
  set(program ${room}_test)
  if(NOT TARGET ${program})
    return()
  endif()
  get_target_property(chosen ${program} SOURCES)
  if(BOOK_TESTS)
    list(TRANSFORM BOOK_TESTS PREPEND ${PROJECT_SOURCE_DIR}/ OUTPUT_VARIABLE wanted)
    set(others ${chosen})
    list(REMOVE_ITEM others ${wanted})
    list(REMOVE_ITEM chosen ${others} "")
    if(others)
      add_library(${program}_others OBJECT EXCLUDE_FROM_ALL ${others})
      compile_as_tests(${program}_others ${room})
    endif()
  endif()
  if(chosen)
    set_property(TARGET ${program} PROPERTY SOURCES ${chosen})
    add_dependencies(tests ${program})
  else()  # a target can't be taken back
    set_target_properties(${program} PROPERTIES EXCLUDE_FROM_ALL ON EXPORT_COMPILE_COMMANDS OFF)
    get_directory_property(known TEST_INCLUDE_FILES)
    list(FILTER known EXCLUDE REGEX "/${program}[^/]*$")
    set_directory_properties(PROPERTIES TEST_INCLUDE_FILES "${known}")
  endif()
endfunction()

function(switch_code)
  add_custom_target(tests)  # all of them, and no other program
  set(libraries book_includes)
  foreach(room IN LISTS rooms)
    if(TARGET ${room})
      list(PREPEND libraries ${room})
      if(BOOK_COMMON_HEADERS)  # precompiled once for all modules, in interactive builds
        target_compile_options(${room} PRIVATE "SHELL:-Xclang -fno-pch-timestamp")
        if(room STREQUAL "base")
          target_precompile_headers(base PRIVATE ${BOOK_COMMON_HEADERS})
        else()
          target_precompile_headers(${room} REUSE_FROM base)
        endif()
      endif()
    endif()
    switch_room(${room})
  endforeach()
  foreach(folder programs bench)
    begin_programs_with(${folder})
  endforeach()
  if(BOOK_PAGE)
    add_executable(page ${BOOK_PAGE})
    target_link_libraries(page PRIVATE ${libraries})
    target_compile_options(page PRIVATE -fno-exceptions -fno-rtti)
    target_link_options(page PRIVATE -mexec-model=reactor -Wl,--strip-all)
  endif()
  begin_with(threaded explorer)
  if(TARGET explored_tests)
    begin_with(tests explored_tests)
    set(libraries explored_tests)
    switch_room(explore)
  endif()
  if(TARGET raftpb_oracle_test)
    add_dependencies(tests raftpb_oracle_test)
  endif()
endfunction()

# Replaces the modules in a target's link list with those that its sources include, according to the
# table of includes.py. The target never gains a module above the highest one that it had, and it
# keeps the system libraries of all lower modules, so its compiler flags do not change.
function(link_included_modules target)
  get_target_property(others ${target} LINK_LIBRARIES)
  set(lower "")
  set(allowed "")  # highest first, which is the link order
  foreach(room IN LISTS rooms)
    if(TARGET ${room})
      list(PREPEND lower ${room})
      if(room IN_LIST others)
        set(allowed ${lower})
      endif()
    endif()
  endforeach()
  if(NOT allowed)
    return()
  endif()
  list(REMOVE_ITEM others ${allowed})

  set(included "")
  get_target_property(sources ${target} SOURCES)
  get_target_property(folder ${target} SOURCE_DIR)
  foreach(source IN LISTS sources)
    cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder})
    get_property(modules GLOBAL PROPERTY "includes ${source}")
    # Keep every module for a source that is not in the table, and for the explorer, whose tests and
    # scenes get their modules through it.
    if(NOT modules OR target STREQUAL "explorer")
      set(modules ${allowed})
    endif()
    list(APPEND included ${modules})
  endforeach()

  set(linked "")
  foreach(room IN LISTS allowed)
    if(room IN_LIST included)
      list(APPEND linked ${room})
    endif()
    list(APPEND others ${${room}_links})
  endforeach()
  list(APPEND linked ${others} book_includes)
  list(REMOVE_DUPLICATES linked)
  set_property(TARGET ${target} PROPERTY LINK_LIBRARIES ${linked})
  get_target_property(type ${target} TYPE)
  if(type STREQUAL "STATIC_LIBRARY")
    set_property(TARGET ${target} PROPERTY INTERFACE_LINK_LIBRARIES ${linked})
  endif()
endfunction()

function(switch_everything)
  include(${CMAKE_BINARY_DIR}/includes.cmake OPTIONAL RESULT_VARIABLE has_includes)
  get_directory_property(folders SUBDIRECTORIES)
  foreach(folder IN LISTS folders)
    get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
    list(REMOVE_ITEM targets book_includes tests)
    foreach(target IN LISTS targets)
      if(has_includes)
        link_included_modules(${target})
      endif()
      # ccache makes paths relative.
      target_compile_options(
        ${target} BEFORE PRIVATE -fmacro-prefix-map=../= $<$<BOOL:${BOOK_WERROR}>:-Werror>)
      target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:Clang>:-Wthread-safety>)
      if(folder MATCHES "/diagrams$")
        begin_with(threaded ${target})
      endif()
    endforeach()
  endforeach()
endfunction()

cmake_language(DEFER CALL switch_code)
cmake_language(DEFER DIRECTORY ${PROJECT_SOURCE_DIR} CALL switch_everything)
