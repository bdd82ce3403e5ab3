// A symbol that namespaces.sh must reject.
namespace raft {
int Quorum(int voters) { return voters / 2 + 1; }
}  // namespace raft
