// Interrupt: the first Ctrl-C (or SIGTERM) requests a clean stop, and the second ends the process immediately.
#pragma once

#include <atomic>

namespace tools {

void CatchInterrupts();

// Set by the first signal. Runs poll it.
std::atomic<bool>& StopRequested();

// 130 or 143 after a signal, otherwise 0.
int InterruptCode();

// Lets a command finish its files after the reader of its output has gone, as `head` does.
void OutliveClosedPipe();

}  // namespace tools
