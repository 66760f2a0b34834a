// Figure 8 (e): the leader's own entry reaches a majority, and shuts the door.
#include "figure_8.hpp"

int main() {
  scenes::Strips strips("Figure 8: the leader's own entry reaches a majority first",
                        scenes::fiveServers());
  scenes::Figure8 figure(strips);
  figure.theOldEntryOnThreeOfFive();
  figure.theNewEntryOnThreeOfFive();
  figure.theOldLeaderGoesAndS5Returns();
  strips.print();
}
