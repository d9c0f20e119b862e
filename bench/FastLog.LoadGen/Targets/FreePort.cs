using System.Collections.Concurrent;
using FastLog.Network;

namespace FastLog.LoadGen.Targets;

/// <summary>Ports of the loopback address that nobody listens on.</summary>
internal static class FreePort
{
    private static readonly ConcurrentQueue<ReservedPorts> Held = [];

    /// <summary>So many, reserved until this program ends: a connection could take one during a long start.</summary>
    public static IReadOnlyList<int> Find(int count)
    {
        var reserved = new ReservedPorts(count);
        Held.Enqueue(reserved);
        return [.. Enumerable.Range(0, count).Select(index => reserved[index])];
    }
}
