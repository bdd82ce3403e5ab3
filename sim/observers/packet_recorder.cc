#include "sim/observers/packet_recorder.h"

namespace sim {

void PacketRecorder::Send(std::uint32_t from, std::uint32_t to, std::string text, const core::Any& content,
                          core::Duration now, const MessageCounts& counts) {
  EndSend(counts);
  packets_.push_back({.from = from, .to = to, .sent = event_, .end = now, .text = std::move(text)});
  if (mark_) packets_.back().with_span = mark_(content);
  before_send_ = counts;
}

void PacketRecorder::Carry(std::size_t kind, std::uint32_t slot, core::Duration arrival) {
  if (!before_send_) packets_.push_back(packets_.back());  // a duplicate
  packets_.back().copy = !before_send_;
  before_send_.reset();
  packets_.back().end = arrival;
  std::vector<std::size_t>& in_slot = in_slot_[kind];
  if (in_slot.size() <= slot) in_slot.resize(slot + 1);
  in_slot[slot] = packets_.size() - 1;
}

void PacketRecorder::Deliver(std::size_t kind, std::uint32_t slot, core::Duration now) {
  Timeline::Packet& packet = packets_[in_slot_[kind].at(slot)];
  packet.fate = Timeline::Fate::kDelivered;
  packet.delivered = event_;
  packet.end = now;
  std::string().swap(packet.text);
}

void PacketRecorder::Drop(std::size_t kind, std::uint32_t slot, Timeline::Fate fate, core::Duration now) {
  Timeline::Packet& packet = packets_[in_slot_[kind].at(slot)];
  packet.fate = fate;
  packet.end = now;
}

std::span<Timeline::Packet> PacketRecorder::SentInEvent() {
  std::size_t first = packets_.size();
  while (first > 0 && packets_[first - 1].sent == event_) --first;
  return std::span(packets_).subspan(first);
}

void PacketRecorder::EndEvent(const MessageCounts& counts) {
  EndSend(counts);
  ++event_;
}

void PacketRecorder::EndSend(const MessageCounts& counts) {
  if (!before_send_) return;
  Timeline::Fate& fate = packets_.back().fate;
  fate = counts.sent > before_send_->sent ? Timeline::Fate::kLost : Timeline::Fate::kStuck;
  if (counts.cut > before_send_->cut) fate = Timeline::Fate::kCut;
  if (counts.corrupted > before_send_->corrupted) fate = Timeline::Fate::kCorrupted;
  if (counts.overflowed > before_send_->overflowed) fate = Timeline::Fate::kOverflowed;
  before_send_.reset();
}

}  // namespace sim
