# The package configuration file for find_package(raft_step_by_step).
include(${CMAKE_CURRENT_LIST_DIR}/require_gcc.cmake)
raft_step_by_step_require_gcc(@BOOK_GCC_VERSION@ ${CMAKE_CURRENT_LIST_DIR}/toolchain.sh)
include(CMakeFindDependencyMacro)
find_dependency(Threads)
find_package(OpenSSL QUIET)  # for raft_step_by_step::rafthttp and its dependents

include(${CMAKE_CURRENT_LIST_DIR}/targets.cmake)

# The targets are visible in every directory of the project, as they are with FetchContent.
get_directory_property(raft_step_by_step_rooms IMPORTED_TARGETS)
list(FILTER raft_step_by_step_rooms INCLUDE REGEX "^raft_step_by_step::")
set_property(TARGET ${raft_step_by_step_rooms} PROPERTY IMPORTED_GLOBAL ON)

foreach(room IN LISTS raft_step_by_step_FIND_COMPONENTS)
  if(raft_step_by_step_FIND_REQUIRED_${room} AND NOT TARGET raft_step_by_step::${room})
    set(raft_step_by_step_FOUND FALSE)
    set(raft_step_by_step_NOT_FOUND_MESSAGE "no room named ${room} is installed")
  endif()
endforeach()
