# A project that is likely to conflict with the book's CMake files: its targets are named like our
# modules and programs, its macros are named like our stages, and its warnings are errors.
cmake_minimum_required(VERSION 3.21)
project(host LANGUAGES CXX)

add_compile_options(-Wall -Wundef -Wswitch-enum -Werror)
add_compile_definitions(STAGE=1 READY=2)
add_custom_target(tour)
add_subdirectory(example)
add_custom_target(server)
set_target_properties(threaded PROPERTIES EXCLUDE_FROM_ALL ON)  # one test builds it by name
if(TARGET counter)  # the tests of the counter build it by name
  set_target_properties(counter PROPERTIES EXCLUDE_FROM_ALL ON)
endif()

if(NOT BOOK_URL)  # finding the package a second time must work too
  find_package(raft_step_by_step REQUIRED)
endif()
