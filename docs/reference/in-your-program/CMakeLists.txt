cmake_minimum_required(VERSION 3.21)
project(hello LANGUAGES CXX)

if(BOOK_URL)
  include(FetchContent)
  FetchContent_Declare(raft_step_by_step GIT_REPOSITORY ${BOOK_URL} GIT_TAG ${BOOK_COMMIT})
  FetchContent_MakeAvailable(raft_step_by_step)
else()
  find_package(raft_step_by_step 1 REQUIRED)
endif()

add_executable(hello main.cpp)
target_link_libraries(hello PRIVATE raft_step_by_step::raft)

add_executable(threaded threaded.cpp)
target_link_libraries(threaded PRIVATE raft_step_by_step::node)

if(TARGET raft_step_by_step::raftembed)  # it needs the packages in the table of targets
  add_executable(counter counter.cpp)
  target_link_libraries(counter PRIVATE raft_step_by_step::raftembed)
endif()
