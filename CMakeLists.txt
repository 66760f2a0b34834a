# One build: the node, its tests, its programs, and the scenes that pictures are drawn from.
#if STAGE >= TOUR
#else
# To CMake, guards are comments: the repository has every line, and a stage's tree is cut as its
# C++ is. Lines after this kind of guard are in no stage's tree.
include(${CMAKE_CURRENT_LIST_DIR}/tools/package/toolchain.cmake)
#endif
cmake_minimum_required(VERSION 4.4)
project(raft_step_by_step LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # no file imports a C++ module, and scanning takes time

include(code/rooms.cmake)

# conda-forge's GCC is configured for a C library without this function. A timed wait would then
# use the wall clock, so setting that clock back would stop Raft's ticks for as long.
include(CheckCXXSymbolExists)
check_cxx_symbol_exists(pthread_cond_clockwait pthread.h BOOK_HAS_CLOCKWAIT)
if(BOOK_HAS_CLOCKWAIT)
  add_compile_definitions(_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1)
endif()

# Optimising each file separately takes hours for the later stages. Unless the user has chosen how
# to compile, the build is therefore unoptimised, and compiles each module as one file. A tree of
# your own is an exception, because two of your files may define the same local name.
set(BOOK_QUICK OFF)
if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES
   AND NOT DEFINED CMAKE_UNITY_BUILD AND NOT CMAKE_CXX_FLAGS MATCHES "(^| )-O([^0]|$)"
   AND NOT BOOK_SANITIZE AND NOT BOOK_FUZZ AND NOT EXISTS ${PROJECT_SOURCE_DIR}/code/yours.hpp)
  set(BOOK_QUICK ON)
endif()

# Release builds are optimised across files, because the core is cut into many small ones.
if(PROJECT_IS_TOP_LEVEL)
  set(CMAKE_INTERPROCEDURAL_OPTIMIZATION_RELEASE ON)
  # GCC stops inlining when a program has grown by 40 %. The core consists of small functions: if
  # it goes on, a proposal takes fewer instructions.
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_compile_options($<$<CONFIG:Release>:--param=inline-unit-growth=200>)
  endif()
endif()
#if STAGE >= TOUR
#else
include(tools/package/repository.cmake)
if(NOT BOOK_WORKSHOP)
  return()
endif()
#endif

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
if(BOOK_QUICK)
  set(CMAKE_UNITY_BUILD ON)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
  message(STATUS "No build type was given: chose an unoptimised unity build, to save time")
  message(STATUS "To debug, add -DCMAKE_BUILD_TYPE=Debug; to measure, -DCMAKE_BUILD_TYPE=Release")
elseif(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo)
  if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_CONFIGURATION_TYPES)
    message(STATUS "No build type was given: chose RelWithDebInfo")
  endif()
endif()

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wconversion)
if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
  # Clang 19 warns of a lambda's capture [x = x].
  add_compile_options(-Wno-shadow)
endif()
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)  # failures say code/raft/log.cpp

set(BOOK_SANITIZE "" CACHE STRING "sanitizers for everything: 'thread' or 'address,undefined'")
if(BOOK_SANITIZE)
  add_compile_options(-fsanitize=${BOOK_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${BOOK_SANITIZE})
  if(BOOK_SANITIZE MATCHES "undefined")
    # This one of UBSan's checks asks an object for its RTTI, which the pure core is built without.
    add_compile_options(-fno-sanitize=vptr)
  endif()
endif()

# Release builds are for measuring: they do without the checks after every step.
add_compile_definitions(RAFT_CHECK_INVARIANTS=$<IF:$<CONFIG:Release>,false,true>)

enable_testing()
add_subdirectory(code)
if(EXISTS ${PROJECT_SOURCE_DIR}/diagrams/scenes)
  add_subdirectory(diagrams)
endif()
