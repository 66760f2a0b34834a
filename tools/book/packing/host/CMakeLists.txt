# A project that makes it hard for a guest: its targets have the names of rooms and programs, its
# macros those of stages, and its warnings are errors.
cmake_minimum_required(VERSION 3.21)
project(host LANGUAGES CXX)

add_compile_options(-Wall -Wundef -Wswitch-enum -Werror)
add_compile_definitions(STAGE=1 READY=2)
add_custom_target(tour)
add_subdirectory(example)
add_custom_target(server)

# What was written for a stage's tree names its targets without a namespace. Its guards are true
# where no macro has their names.
if(NOT BOOK_URL)  # a second time
  find_package(raft_step_by_step REQUIRED)
endif()
foreach(target IN LISTS OLDER)
  add_executable(older_${target} older_${target}.cpp)
  target_compile_options(older_${target} PRIVATE -w -USTAGE -UREADY)
  target_link_libraries(older_${target} PRIVATE ${target})
endforeach()
