# A project that uses the installed libraries. released.py adds the two sources, and sets MODULES.
cmake_minimum_required(VERSION 3.21)
project(released_host LANGUAGES CXX)

find_package(raft_step_by_step REQUIRED)
find_library(LMDB lmdb REQUIRED)  # for backend/on_lmdb.hpp
list(TRANSFORM MODULES PREPEND raft_step_by_step::)

foreach(name program upgraded)
  add_executable(${name} ${name}.cpp)
  target_compile_definitions(${name} PRIVATE RAFT_CHECK_INVARIANTS=false)
  target_compile_options(${name} PRIVATE -w)
  target_link_libraries(${name} PRIVATE ${MODULES} ${LMDB})
endforeach()
