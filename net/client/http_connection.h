// TimeText, under the name by which net/peer/peer_connecting.cc includes it.
#pragma once

#include "net/time_text.h"
