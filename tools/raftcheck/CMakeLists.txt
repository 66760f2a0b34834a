# raftcheck belongs to no stage. `./book raftcheck` builds this directory alone, and the packages
# add it as a subdirectory.
cmake_minimum_required(VERSION 4.4)
project(raftcheck LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # no file imports a C++ module, and scanning takes time

get_filename_component(root ${PROJECT_SOURCE_DIR}/../.. ABSOLUTE)
include(${root}/tools/package/version.cmake)
find_package(Threads REQUIRED)
find_path(JSON_HPP nlohmann/json.hpp REQUIRED)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
# A reader waits for the first build, and headers are most of what the compiler reads.
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
if(PROJECT_IS_TOP_LEVEL)
  add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wconversion)
  add_compile_options($<$<BOOL:${BOOK_WERROR}>:-Werror>)
else()  # link-time optimisation would lengthen the packages' build for no gain
  set(CMAKE_INTERPROCEDURAL_OPTIMIZATION_RELEASE OFF)
  set_directory_properties(PROPERTIES COMPILE_OPTIONS "")
endif()
add_compile_options(-fmacro-prefix-map=${root}/=)
if(BOOK_SANITIZE)
  add_compile_options(-fsanitize=${BOOK_SANITIZE} -fno-sanitize=vptr -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${BOOK_SANITIZE})
endif()
if(BOOK_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

# Sets FOLDER_sources and FOLDER_tests.
macro(find_sources folder)
  file(GLOB ${folder}_sources CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${folder}/*.cpp)
  set(${folder}_tests ${${folder}_sources})
  list(FILTER ${folder}_sources EXCLUDE REGEX "_(test|fuzz|main)\\.cpp$")
  list(FILTER ${folder}_tests INCLUDE REGEX "_test\\.cpp$")
endmacro()

find_sources(core)
add_library(raftcheck_core STATIC ${core_sources} ${root}/code/rafttest/linearizable.cpp
                                  ${root}/code/base/check.cpp)
set_source_files_properties(core/json.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_include_directories(raftcheck_core PUBLIC ${root}/tools ${root}/code)
target_compile_options(raftcheck_core PRIVATE -fno-exceptions)
target_include_directories(raftcheck_core SYSTEM PRIVATE ${JSON_HPP})

file(GLOB embedded CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} driver/help.txt
     page/failure.html starters/README.md starters/cpp/*.?pp starters/cpp/Makefile
     starters/go/*.go starters/go/go.mod starters/java/*.java starters/python/*.py
     golab/go.mod golab/*/*.go)
add_custom_command(
  OUTPUT embedded.cpp
  COMMAND ${CMAKE_COMMAND} "-Dfiles=${embedded}" -Dout=${PROJECT_BINARY_DIR}/embedded.cpp
          -P driver/embed.cmake
  DEPENDS ${embedded} driver/embed.cmake
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} VERBATIM)
set_source_files_properties(embedded.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

find_sources(driver)
add_library(raftcheck_driver STATIC ${driver_sources} embedded.cpp)
set_target_properties(raftcheck_driver PROPERTIES OPTIMIZE_DEPENDENCIES ON)  # build both at once
target_compile_definitions(raftcheck_driver PRIVATE RAFTCHECK_VERSION="${BOOK_VERSION}")
target_link_libraries(raftcheck_driver PUBLIC raftcheck_core Threads::Threads)

add_executable(raftcheck raftcheck_main.cpp)
target_link_libraries(raftcheck PRIVATE raftcheck_driver)

if(PROJECT_IS_TOP_LEVEL)
  find_package(GTest QUIET)
endif()
if(PROJECT_IS_TOP_LEVEL AND GTest_FOUND)
  add_executable(raftcheck_test EXCLUDE_FROM_ALL ${core_tests} ${driver_tests})
  target_link_libraries(raftcheck_test PRIVATE raftcheck_driver GTest::gmock_main)
endif()
if(BOOK_FUZZ)
  add_executable(raftcheck_fuzz tests/raftcheck_fuzz.cpp)
  target_link_libraries(raftcheck_fuzz PRIVATE raftcheck_core -fsanitize=fuzzer)
endif()
