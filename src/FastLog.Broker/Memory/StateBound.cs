using FastLog.Platform.Memory;

namespace FastLog.Broker.Memory;

/// <summary>
/// The rule that bounds the state of clients: whoever asks for more must have less than a multiple of what is free. So
/// the largest stops first, and those who hold little go on until nothing is left.
/// </summary>
internal static class StateBound
{
    // A client that alone fills a topic counts twice, and so stops at 4/5 of the bound. The topic's other clients stop
    // at 8/9, and so does a leak whose names are of no family.
    private const int HeldPerFreeByte = 8;

    // The code's own objects, and what the garbage collector cannot use of a small heap.
    private const long BaseBytes = 104 << 20;

    /// <summary>The bound in a heap. The rest is for the traffic of clients, for caches and for the garbage
    /// collector, so that a flood fits beside state that is at its bound.</summary>
    public static long BytesIn(long heapBytes, int replicasCount) =>
        Math.Max(heapBytes / 8, (heapBytes - BaseBytes - ((long)replicasCount * StateCosts.ReplicaBytes)) / 5 * 3);

    /// <summary>What is free. Stored state can exceed the bound, but one holder never takes the last sixteenth.
    /// </summary>
    public static long FreeBytes(long boundBytes, long usedBytes, long largestHolderBytes) =>
        Math.Max(0, boundBytes - usedBytes + Math.Max(0, largestHolderBytes - (boundBytes / 16 * 15)));

    /// <summary>
    /// What is free for a running client. It gets a sixteenth of the bound more than a newcomer, and that is the
    /// ceiling. <see cref="Admits"/> judges it too, so a leak that spreads what it has begun stops at 85% to 94%.
    /// </summary>
    /// <param name="boundBytes">The bound here.</param>
    /// <param name="usedBytes">What is used here.</param>
    /// <param name="followerFreeBytes">What is free on the fullest follower. It does not tell by how much it has passed
    /// its bound, so that is its ceiling, and what it has left counts twice.</param>
    public static long RunningFreeBytes(long boundBytes, long usedBytes, long followerFreeBytes) =>
        Math.Min(boundBytes + (boundBytes / 16) - usedBytes, 2 * Math.Min(followerFreeBytes, boundBytes));

    /// <summary>Whether operators and leaders should hear of it. Nobody is refused before.</summary>
    public static bool IsShort(long boundBytes, long usedBytes) => usedBytes >= boundBytes / 2;

    /// <summary>Whether new state is taken.</summary>
    /// <param name="bytes">What it takes.</param>
    /// <param name="holderBytes">What its topic, or its family of names, has already.</param>
    /// <param name="clientBytes">What its client has added, wherever that is.</param>
    /// <param name="freeBytes">See <see cref="FreeBytes"/>.</param>
    public static bool Admits(long bytes, long holderBytes, long clientBytes, long freeBytes) =>
        (holderBytes + clientBytes) / HeldPerFreeByte + bytes <= freeBytes;

    /// <summary>What to keep free for the shards that come here when another broker stops.</summary>
    /// <param name="bytes">What a coordinator's shards hold here.</param>
    /// <param name="ledCount">How many they are.</param>
    /// <param name="hostedCount">How many partitions of its topic have a replica here.</param>
    /// <param name="partitionsCount">How many the topic has.</param>
    /// <param name="brokersCount">How many brokers the cluster has, running or not.</param>
    public static long FailoverBytes(long bytes, int ledCount, int hostedCount, int partitionsCount, int brokersCount)
    {
        var thenCount = Math.Min(hostedCount, partitionsCount / Math.Max(1, brokersCount - 1));

        // A few shards say little about the others, so they count twice at most.
        return ledCount == 0 ? 0 : bytes * Math.Clamp(thenCount - ledCount, 0, ledCount) / ledCount;
    }
}
