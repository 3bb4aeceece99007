#include "daemon/program.h"

int main(int argc, char** argv) { return trifecta::daemon::RunProgram(argc, argv); }
