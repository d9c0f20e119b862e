using System.Runtime.InteropServices;
using FastLog.Platform.Memory;

namespace FastLog.Broker.Memory;

/// <summary>What a broker's tables hold at one time, whoever put it there.</summary>
/// <param name="heapBytes">The most that the heap may take.</param>
public sealed class StateCensus(long heapBytes)
{
    /// <summary>What it takes at its peak to measure the lag of one offset.</summary>
    public const int LagBytesPerOffset = 1000;

    public static readonly StateKind[] Kinds = Enum.GetValues<StateKind>();

    // A smaller part of a shard decides nothing, and there can be millions of them.
    private readonly long _partBytesMin = heapBytes / 65_536;

    /// <summary>The entries of each kind.</summary>
    public long[] Counts { get; } = new long[Kinds.Length];

    /// <summary>The bytes of each kind.</summary>
    public long[] Bytes { get; } = new long[Kinds.Length];

    public Dictionary<Holder, long> Holders { get; } = [];

    /// <summary>See <see cref="StateBound.FailoverBytes"/>.</summary>
    public long FailoverBytes { get; set; }

    public int ReplicasCount { get; set; }

    /// <summary>Whether the lag of one more offset would be measured too.</summary>
    public bool MeasuresMoreLag { get; set; } = true;

    public long BoundBytes => StateBound.BytesIn(heapBytes, ReplicasCount);

    public long UsedBytes => Bytes.Sum() + FailoverBytes;

    /// <summary>Counts entries of one size that are kept for a name.</summary>
    public void Add(StateKind kind, string name, int count, int bytesEach)
    {
        if (count > 0)
        {
            Counts[(int)kind] += count;
            Bytes[(int)kind] += (long)count * bytesEach;
            AddToHolder(kind, name, (long)count * bytesEach);
        }
    }

    /// <summary>Counts a table of a coordinator, and what its entries take elsewhere.</summary>
    public void Add(StateKind kind, int count, StateTally tally, long bytesElsewhere = 0)
    {
        Counts[(int)kind] += count;
        Bytes[(int)kind] += tally.Bytes + bytesElsewhere;
        if (tally.Bytes < _partBytesMin)
        {
            return;
        }

        foreach (var (family, bytes) in tally.BytesByFamily)
        {
            if (bytes >= _partBytesMin)
            {
                AddToHolder(kind, family, bytes + (long)((double)bytesElsewhere * bytes / tally.Bytes));
            }
        }
    }

    /// <summary>What a new entry takes in all, given what it takes in its table.</summary>
    public long CostOf(StateKind kind, long bytes) =>
        kind == StateKind.Offsets && MeasuresMoreLag ? bytes + LagBytesPerOffset : bytes;

    private void AddToHolder(StateKind kind, string name, long bytes) =>
        CollectionsMarshal.GetValueRefOrAddDefault(Holders, Holder.Of(kind, name), out _) += bytes;
}
