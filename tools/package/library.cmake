# Defines the modules as libraries, and the installed programs, without tests, warnings or optional
# flags. Each target links only the modules that it includes.
#
# In a subproject, targets get a prefix, because the parent may have its own `server`. They are
# built only if the parent depends on them.
if(PROJECT_IS_TOP_LEVEL)
  set(prefix "")
  set(unasked "")
  set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
  set(CMAKE_POSITION_INDEPENDENT_CODE ON)  # users may link the libraries into a shared library
  add_compile_options($<$<CXX_COMPILER_ID:GNU,Clang>:-fno-semantic-interposition>)
  if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE Release)
  endif()
else()
  set(prefix raft_step_by_step_)
  set(unasked EXCLUDE_FROM_ALL)
  add_compile_options($<$<CXX_COMPILER_ID:GNU,Clang,AppleClang>:-w>)  # the parent may use -Werror
endif()
add_compile_definitions(RAFT_CHECK_INVARIANTS=$<IF:$<CONFIG:Debug>,true,false>)
add_compile_options($<$<CXX_COMPILER_ID:GNU,Clang,AppleClang>:-fmacro-prefix-map=${BOOK_CLEAN}=code>)

foreach(room IN LISTS rooms)
  list(TRANSFORM ${room}_sources PREPEND ${BOOK_CLEAN}/ OUTPUT_VARIABLE sources)
  list(TRANSFORM ${room}_uses PREPEND "${prefix}" OUTPUT_VARIABLE uses)
  add_library(${prefix}${room} STATIC ${unasked} ${sources})
  add_library(raft_step_by_step::${room} ALIAS ${prefix}${room})
  # One translation unit for each module, because most of the compile time goes into headers.
  set_target_properties(${prefix}${room} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
  target_compile_features(${prefix}${room} PUBLIC cxx_std_23)
  target_include_directories(${prefix}${room} SYSTEM PRIVATE ${BOOK_CLEAN}
                             INTERFACE $<BUILD_INTERFACE:${BOOK_PUBLIC}>)
  target_link_libraries(${prefix}${room} PUBLIC ${uses} ${${room}_links})
  if(NOT room IN_LIST pure_rooms)
    target_link_libraries(${prefix}${room} PUBLIC Threads::Threads)
  endif()
endforeach()

foreach(program IN LISTS BOOK_PROGRAMS)
  set(main ${BOOK_CLEAN}/programs/${program}_main.cpp)
  file(READ ${main} text)
  modules_included(uses "${text}")
  set(missing ${uses})
  list(REMOVE_ITEM missing ${rooms})
  if(NOT missing)
    list(TRANSFORM uses PREPEND "${prefix}")
    add_executable(${prefix}${program} ${unasked} ${main})
    add_executable(raft_step_by_step::${program} ALIAS ${prefix}${program})
    target_include_directories(${prefix}${program} SYSTEM PRIVATE ${BOOK_CLEAN})
    target_link_libraries(${prefix}${program} PRIVATE ${uses} ${${program}_links})
    # Link-time optimisation compiles the libraries again for each program, so only raftetcd has it.
    if(CMAKE_INTERPROCEDURAL_OPTIMIZATION_RELEASE AND PROJECT_IS_TOP_LEVEL
       AND NOT program STREQUAL "raftetcd")
      set_target_properties(${program} PROPERTIES INTERPROCEDURAL_OPTIMIZATION_RELEASE OFF)
      target_link_options(${program} PRIVATE -fno-lto)
    endif()
  endif()
endforeach()
