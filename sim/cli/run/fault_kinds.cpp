#include "sim/cli/run/fault_kinds.h"

#include <array>

namespace quorate::sim {
namespace {

constexpr std::array all = {
    FaultKind{"kill", "the process is killed", false, 12, 0, 0, 0},
    FaultKind{"power-cut", "the machine loses power", false, 12, 0, 0, 3},
    FaultKind{"crash-point", "power fails in the middle of a write", false, 16, 0, 0, 60},
    FaultKind{"crash-loop", "it dies again and again while it starts", true, 3, 0, 1, 6},
    FaultKind{"pause", "the machine stands still, and goes on", false, 6, 5 * minute, 0, 0},
    FaultKind{"down", "it stays off for a while", false, 6, 20 * minute, 0, 0},
    FaultKind{"clock-jump", "its clock jumps, forward or back", false, 4, 0, 1, 86'400'000},
    FaultKind{"clock-back", "its clock, or everybody's, is set back by minutes or hours", false, 3,
              2 * hour, 600'000, 86'400'000},
    FaultKind{"clock-drift", "its clock runs wrong", false, 3, 2 * hour, 1, 500},
    FaultKind{"isolate", "it reaches nobody, one way or both", false, 8, 3 * minute, 0, 2},
    FaultKind{"split", "the hosts fall into two halves", false, 4, 2 * minute, 0, 0},
    FaultKind{"slow", "everything takes it up to a hundred times as long", false, 6, 10 * minute, 2,
              100},
    FaultKind{"net-loss", "messages are lost, and their connections after them", false, 5,
              2 * minute, 1, 200},
    FaultKind{"net-duplicate", "messages arrive twice", false, 4, 5 * minute, 1, 300},
    FaultKind{"net-reorder", "messages overtake each other", false, 4, 5 * minute, 1, 500},
    FaultKind{"net-replay", "old messages arrive again", false, 4, 5 * minute, 1, 300},
    FaultKind{"net-reset", "connections end in the middle of a frame", false, 4, 2 * minute, 1,
              200},
    FaultKind{"net-split", "frames arrive in pieces", false, 3, 10 * minute, 1, 500},
    FaultKind{"net-corrupt", "a byte of a message is another", true, 3, 2 * minute, 1, 100},
    FaultKind{"disk-full", "the disk is full", false, 3, 5 * minute, 0, 0},
    FaultKind{"sync-fails", "a sync fails once", true, 3, 0, 1, 2},
    FaultKind{"read-fails", "a read fails once", true, 2, 0, 1, 2},
    FaultKind{"slow-sync", "syncs take up to 30 s", false, 4, 5 * minute, 10, 30'000},
    FaultKind{"token-away", "the token is away", false, 5, 10 * minute, 0, 3},
    FaultKind{"token-busy", "the token refuses now and then", false, 4, 10 * minute, 1, 500},
    FaultKind{"token-slow", "the token takes up to a minute", false, 3, 5 * minute, 10, 60'000},
    FaultKind{"disk-back", "yesterday's disk is restored", true, 1, 0, 0, 0},
    FaultKind{"half-open", "it forgets its connections, and nobody is told", false, 4, 3 * minute,
              0, 0},
    FaultKind{"memory-back", "a copy of its memory is resumed: used nonces live again", true, 2,
              minute, 0, 0},
    FaultKind{"policy-change", "its operator writes the same policy in other words", false, 3, 0, 0,
              1},
    FaultKind{"left-ceremonies",
              "somebody begins to make a root, time and again, before it is made", true, 2, 0, 1,
              5},
    FaultKind{"strangers", "it is asked for what no known key signed, too often", true, 2, 0, 100,
              200},
    FaultKind{"cosigning", "somebody has the nodes cosign each other's ledgers", false, 8, 0, 1, 8},
    FaultKind{"load-spike", "ten times the requests at once", false, 2, 10 * second, 5, 30},
};

}  // namespace

std::span<const FaultKind> fault_kinds() { return all; }

}  // namespace quorate::sim
