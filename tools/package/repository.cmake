# The parts of the build that the repository has and a stage's tree lacks: selecting a stage, and
# building the library for installation or as a subproject.
#
# BOOK_WORKSHOP selects the development build, with tests, scenes and all programs. It is always off
# in a subproject. When it is off, library.cmake defines the targets.
include(${CMAKE_CURRENT_LIST_DIR}/version.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/require_gcc.cmake)
raft_step_by_step_require_gcc(${BOOK_GCC_VERSION} ${BOOK_TOOLCHAIN})
set(BOOK_PROGRAMS raftkv raftwitness raftetcd)
set(BOOK_WORKSHOP OFF)
if(PROJECT_IS_TOP_LEVEL)
  option(BUILD_TESTING "tests, scenes and all programs; OFF = only what is installed" ON)
  set(BOOK_STAGE "" CACHE STRING "the stage that is built with its tests; empty = the last one")
  set(BOOK_WORKSHOP ${BUILD_TESTING})
  set(BOOK_SWITCHES ${PROJECT_SOURCE_DIR}/tools/book/cpp/switches.cmake)
else()
  set(BOOK_SWITCHES "")
endif()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS chapters/story.toml code/raftdaemon/help.hpp)

# GCC uses a precompiled header only if it is the first -include. The precompiled headers therefore
# contain nodiscard_error.hpp, and a build of an earlier stage, which needs stages.hpp, has none.
set(BOOK_PRECOMPILE OFF)
if(BOOK_WORKSHOP AND BOOK_QUICK AND NOT BOOK_STAGE AND NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
  set(BOOK_PRECOMPILE ON)
elseif(BOOK_WORKSHOP)
  add_compile_options("SHELL:-include \"${PROJECT_SOURCE_DIR}/tools/book/cpp/nodiscard_error.hpp\"")
endif()

# CTest reads this file before it runs the tests. The preset cannot name the suppressions, because
# the stages' trees have the presets but no tools/.
if(BOOK_WORKSHOP AND BOOK_SANITIZE STREQUAL "thread")
  file(CONFIGURE OUTPUT tsan.cmake @ONLY CONTENT [[
set(ENV{TSAN_OPTIONS} "suppressions='@PROJECT_SOURCE_DIR@/tools/book/checks/tsan.txt' $ENV{TSAN_OPTIONS}")
]])
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${PROJECT_BINARY_DIR}/tsan.cmake)
endif()

# CTest runs etcd's own scripts from the checkout that ./book has downloaded, if there is one.
if(BOOK_WORKSHOP)
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES
               ${CMAKE_CURRENT_LIST_DIR}/etcd_scripts.cmake)
endif()

if(BOOK_WORKSHOP AND BOOK_STAGE)
  # story.toml lists the stage's files, and a generated header defines the guards' stage names.
  find_program(BOOK_PYTHON NAMES python3.15 python3)
  execute_process(
    COMMAND ${BOOK_PYTHON} -B -m weave cmake --out ${PROJECT_BINARY_DIR}/story "${BOOK_STAGE}"
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}/tools COMMAND_ERROR_IS_FATAL ANY)
  include(${PROJECT_BINARY_DIR}/story/files.cmake)
  add_compile_options(-include ${PROJECT_BINARY_DIR}/story/stages.hpp)
  return()
endif()

include(${CMAKE_CURRENT_LIST_DIR}/last_stage.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/public_headers.cmake)
# Installed libraries need machine code, so that any compiler can link them. Only GCC can write it
# beside the input of link-time optimisation, which install.cmake removes again.
if(PROJECT_IS_TOP_LEVEL AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options($<$<CONFIG:Release>:-ffat-lto-objects>)
elseif(PROJECT_IS_TOP_LEVEL)
  set(CMAKE_INTERPROCEDURAL_OPTIMIZATION_RELEASE OFF)
endif()
# The development build compiles the guarded sources in place. Undefined macros evaluate to 0, so
# every guard is true.
if(NOT BOOK_WORKSHOP)
  include(${CMAKE_CURRENT_LIST_DIR}/library.cmake)
endif()
if(PROJECT_IS_TOP_LEVEL AND JSON_HPP)
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
  set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
  add_subdirectory(tools/raftcheck)
endif()
if(PROJECT_IS_TOP_LEVEL)
  cmake_language(DEFER CALL include tools/package/install.cmake)
endif()
