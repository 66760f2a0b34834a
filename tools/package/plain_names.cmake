# Defines the targets without a namespace, as in a stage's tree, where each links all lower modules.
# They are defined after the whole consuming project has been read, so that its own targets keep
# their names. Modules that are not listed here never had such a name.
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
