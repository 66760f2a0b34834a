# What the repository's build has, and a stage's tree has not: stages to choose from, and a library
# that is installed, or is another project's guest.
#
# The workshop is the build that readers know, with tests, scenes and all programs. A guest never
# has it, and without it library.cmake makes the targets.
include(${CMAKE_CURRENT_LIST_DIR}/version.cmake)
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

if(BOOK_WORKSHOP)
  add_compile_options("SHELL:-include \"${PROJECT_SOURCE_DIR}/tools/book/cpp/nodiscard_error.hpp\"")
endif()

if(BOOK_WORKSHOP AND BOOK_STAGE)
  # The story says which files are alive, and a header defines the names that the guards compare.
  find_program(BOOK_PYTHON NAMES python3 PATHS /usr/bin NO_DEFAULT_PATH)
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
# The workshop's sources are compiled where they stand. Names that nobody defines are all 0, so
# every guard is true.
if(NOT BOOK_WORKSHOP)
  include(${CMAKE_CURRENT_LIST_DIR}/library.cmake)
endif()
if(PROJECT_IS_TOP_LEVEL AND NOT BOOK_WORKSHOP AND JSON_HPP)
  add_subdirectory(tools/raftcheck)
endif()
if(PROJECT_IS_TOP_LEVEL)
  cmake_language(DEFER CALL include tools/package/install.cmake)
endif()
