# _GLIBCXX_ASSERTIONS stops the node at an index that is out of range.
CXXFLAGS = -std=c++23 -O1 -g -Wall -D_GLIBCXX_ASSERTIONS

raft: node.o glue.o
	$(CXX) $(CXXFLAGS) $^ -o $@

node.o glue.o: glue.hpp
