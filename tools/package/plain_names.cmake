# The targets without a namespace, as a stage's tree has them: each brings the rooms before it.
# They are made when the project that uses them is read to its end, so that its own targets keep
# their names. Rooms that are not listed here never had such a name.
function(raft_step_by_step_plain_names)
  set(below "")
  foreach(room base fs csp raftpb raft rafttest wal snap rafthttp node server kv sim)
    if(TARGET raft_step_by_step::${room})
      list(PREPEND below raft_step_by_step::${room})
      if(NOT TARGET ${room})
        add_library(${room} INTERFACE IMPORTED GLOBAL)
        target_link_libraries(${room} INTERFACE ${below})
      endif()
    endif()
  endforeach()
  if(NOT TARGET book_includes)
    add_library(book_includes INTERFACE IMPORTED GLOBAL)
    target_link_libraries(book_includes INTERFACE raft_step_by_step::base)
  endif()
endfunction()

cmake_language(DEFER DIRECTORY ${CMAKE_SOURCE_DIR} CALL raft_step_by_step_plain_names)
