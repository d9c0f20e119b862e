using System.Runtime.InteropServices;
using FastLog.Raft.Quorum;

namespace FastLog.Raft.Tests.Quorum;

/// <summary>One record of a <see cref="MemoryLog"/>.</summary>
internal sealed record MemoryEntry(int Epoch, string Value)
{
    public VoterSet? Voters { get; init; }

    public short? KRaftVersion { get; init; }
}

/// <summary>
/// A quorum's log and its snapshot in memory. What is not synced is lost in a crash. On the wire an entry is its number
/// in a list that all logs share.
/// </summary>
internal sealed class MemoryLog(List<MemoryEntry> shared) : IRaftLogView
{
    private readonly List<MemoryEntry> _entries = [];
    private int _epochBeforeStart;
    private MemoryEntry[] _snapshot = [];
    private List<byte> _parts = [];
    private VoterSet? _formatted;

    public MemoryLog()
        : this([])
    {
    }

    public long StartOffset { get; private set; }

    public OffsetAndEpoch End =>
        new(StartOffset + _entries.Count, _entries.Count > 0 ? _entries[^1].Epoch : _epochBeforeStart);

    public long DurableEndOffset { get; private set; }

    // Entries have no checksums to compare.
    public Records.RecordBatchHeader? LastBatch => null;

    public OffsetAndEpoch? LatestSnapshot { get; private set; }

    public VoterSet? Voters { get; private set; }

    public VoterSet? VotersBefore { get; private set; }

    public long VotersOffset { get; private set; } = -1;

    public short KRaftVersion { get; private set; }

    /// <summary>All records since the first one, also those that only the snapshot holds.</summary>
    public IReadOnlyList<MemoryEntry> History => [.. _snapshot.Take((int)StartOffset), .. _entries];

    public OffsetAndEpoch EndOfEpoch(int epoch)
    {
        for (var i = _entries.Count - 1; i >= 0; i--)
        {
            if (_entries[i].Epoch <= epoch)
            {
                return new OffsetAndEpoch(StartOffset + i + 1, _entries[i].Epoch);
            }
        }

        return new OffsetAndEpoch(StartOffset, _epochBeforeStart <= epoch ? _epochBeforeStart : 0);
    }

    /// <summary>A cluster is formatted with these voters.</summary>
    public void Format(VoterSet voters)
    {
        _formatted = voters;
        ReadVoters();
    }

    public void Append(MemoryEntry entry)
    {
        _entries.Add(entry);
        ReadVoters(entry, End.Offset - 1);
    }

    public void Append(ControlBatch batch)
    {
        if (batch.Leader is { } leader)
        {
            Append(new MemoryEntry(batch.Epoch, $"leader {leader.LeaderId}"));
        }

        if (batch.KRaftVersion is { } version)
        {
            Append(new MemoryEntry(batch.Epoch, $"version {version}") { KRaftVersion = version });
        }

        if (batch.Voters is { } voters)
        {
            var ids = string.Join(",", voters.Voters.Select(voter => voter.Id));
            Append(new MemoryEntry(batch.Epoch, $"voters {ids}") { Voters = voters });
        }
    }

    public void Append(ReadOnlyMemory<byte> records)
    {
        foreach (var entry in Decode(records.Span))
        {
            Append(entry);
        }
    }

    public ReadOnlyMemory<byte> Read(long offset, int countMax) =>
        Encode(_entries.Skip((int)(offset - StartOffset)).Take(countMax));

    public void Truncate(long endOffset)
    {
        _entries.RemoveRange((int)(endOffset - StartOffset), (int)(End.Offset - endOffset));
        DurableEndOffset = Math.Min(DurableEndOffset, endOffset);
        ReadVoters();
    }

    public void Sync() => DurableEndOffset = End.Offset;

    public void Crash(Func<int, int> random)
    {
        Truncate(DurableEndOffset + random((int)(End.Offset - DurableEndOffset) + 1));
        Sync();
    }

    /// <summary>Makes a snapshot of the records below an offset and cuts them from the log.</summary>
    public void Snapshot(long offset)
    {
        var epoch = EndEpochAt(offset);
        _snapshot = [.. History.Take((int)offset)];
        LatestSnapshot = new OffsetAndEpoch(offset, epoch);
        _entries.RemoveRange(0, (int)(offset - StartOffset));
        (StartOffset, _epochBeforeStart) = (offset, epoch);
    }

    public (ReadOnlyMemory<byte> Part, int Size) ReadSnapshot(long position, int bytesMax)
    {
        var bytes = Encode(_snapshot);
        var from = (int)Math.Min(position, bytes.Length);
        return (bytes.Slice(from, Math.Min(bytesMax, bytes.Length - from)), bytes.Length);
    }

    public void Store(RaftOutput.StoreSnapshot part)
    {
        if (part.Position == 0)
        {
            _parts = [];
        }

        Assert.Equal(part.Position, _parts.Count);
        _parts.AddRange(part.Bytes.Span);
        if (part.IsLast)
        {
            _snapshot = [.. Decode(CollectionsMarshal.AsSpan(_parts))];
            Assert.Equal(part.Snapshot.Offset, _snapshot.Length);
            LatestSnapshot = part.Snapshot;
            _entries.Clear();
            (StartOffset, _epochBeforeStart) = (part.Snapshot.Offset, part.Snapshot.Epoch);
            DurableEndOffset = StartOffset;
            ReadVoters();
        }
    }

    private int EndEpochAt(long offset) => offset == 0 ? 0 : History[(int)offset - 1].Epoch;

    private void ReadVoters()
    {
        (Voters, VotersBefore) = (_formatted, null);
        (VotersOffset, KRaftVersion) = (-1, (short)(_formatted is null ? 0 : 1));
        var offset = 0;
        foreach (var entry in History)
        {
            ReadVoters(entry, offset++);
        }
    }

    private void ReadVoters(MemoryEntry entry, long offset)
    {
        KRaftVersion = entry.KRaftVersion ?? KRaftVersion;
        if (entry.Voters is not null)
        {
            (Voters, VotersBefore, VotersOffset) = (entry.Voters, Voters, offset);
        }
    }

    private ReadOnlyMemory<byte> Encode(IEnumerable<MemoryEntry> entries)
    {
        List<int> numbers = [];
        foreach (var entry in entries)
        {
            numbers.Add(shared.Count);
            shared.Add(entry);
        }

        return MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(numbers)).ToArray();
    }

    private IEnumerable<MemoryEntry> Decode(ReadOnlySpan<byte> bytes) =>
        [.. MemoryMarshal.Cast<byte, int>(bytes).ToArray().Select(number => shared[number])];
}
