// Frame: a value's wire bytes followed by their checksum.
//
// The checksum is CRC-32C (Castagnoli, Bräuer and Herrmann, "Optimization of Cyclic Redundancy-Check Codes", 1993; test
// vectors in RFC 3720, appendix B.4). It comes last, lowest byte first, so that a frame is one codeword. It always
// detects up to three flipped bits in frames below 2^31 bits. It also detects any burst of at most 32 bits, counted
// from the lowest bit of each byte. Other damage passes with probability 2^-32.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "protocols/core/wire.h"

namespace core {

std::uint32_t Crc32c(std::string_view bytes);

// Turns these bytes into a frame.
void AppendChecksum(std::string& bytes);
// Removes the checksum from the end. False if it does not match the bytes before it.
bool RemoveChecksum(std::string_view& frame);

template <class T>
void WriteFrame(std::string& frame, const T& value) {
  frame.clear();
  AppendWire(frame, value);
  AppendChecksum(frame);
}

// False if the checksum is wrong, or if the bytes are not exactly one value of this type.
template <class T>
bool ReadFrame(std::string_view frame, T& value) {
  return RemoveChecksum(frame) && FromWire(frame, value);
}

}  // namespace core
