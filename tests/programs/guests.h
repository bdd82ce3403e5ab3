// GUESTS: the folder of the small programs that tests run on simulated machines.
#pragma once

#include "tests/paths.h"
