// This program must print the same output in every run.
#include <cstdio>

int main() {
  std::printf("term %d\n", 1);
}
