using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;

namespace FastLog.Storage.Flushing;

/// <summary>
/// Writes one round of the journal at a time. <see cref="Plan"/> runs under the journal's lock and only counts, so
/// different threads copy and checksum different rounds.
/// </summary>
/// <param name="file">A descriptor of its own. Linux reports a failed write once to each descriptor, so with a shared
/// one the sync of a later round could take that report away from the round whose bytes are lost.</param>
/// <param name="halfBytes">The size of a half.</param>
/// <param name="number">Its place among the lanes. The first is preferred, and so gets the rounds of a full disk.
/// </param>
internal sealed class JournalLane(IFile file, int halfBytes, int number)
{
    // Each write of a round queues behind the segments that catch up, so even a large round should need only one.
    private const int BuffersPerHalf = 32;
    private const int BufferBytesMax = 8 * 1024 * 1024;
    private const int BufferBytesMin = 1024 * 1024;

    // Only a real device gains by huge pages and large writes. No write is larger than a half.
    private readonly JournalWriter _writer = new(file, Math.Min(
        halfBytes + JournalWriter.SpareBytes,
        file.Handle is null || number > 0
            ? BufferBytesMin
            : Math.Clamp(halfBytes / BuffersPerHalf, AlignedMemory.HugePageBytes, BufferBytesMax)));

    private RoundPlace _place;

    public int Number => number;

    /// <summary>Has the lines that only the trailer of this lane's last round lists.</summary>
    public JournalLedger Ledger { get; } = new();

    /// <summary>Gives a round its place in the file and its sequences.</summary>
    /// <param name="round">The round, with its entries.</param>
    /// <param name="ledger">The journal's ledger, which then goes on behind the round.</param>
    /// <param name="half">The half in use.</param>
    /// <param name="position">Where the round begins.</param>
    public RoundPlace Plan(JournalRound round, JournalLedger ledger, JournalHalf half, long position)
    {
        var entriesBytes = 0L;
        foreach (ref readonly var entry in CollectionsMarshal.AsSpan(round.Entries))
        {
            entriesBytes += entry.SizeInBytes;
        }

        _writer.Begin(half.Start, half.End, position);
        ledger.WriteDue(_writer);
        var linesCount = ledger.LinesCount + round.Entries.Count;
        _place = RoundPlace.Of(position, _writer.Position + entriesBytes, linesCount, half);
        ledger.HandOver(Ledger, round.Entries.Count + (_place.IsPadded ? 1 : 0));
        (round.Lane, round.EndSequence, round.Failure) = (this, ledger.Sequence, null);
        return _place;
    }

    /// <summary>Copies, writes and syncs the planned round, and leaves the result in it.</summary>
    public void Run(JournalRound round)
    {
        var isWritten = false;
        try
        {
            Write(round);
            isWritten = true;
            file.FlushData();
            round.State = RoundState.Synced;
        }
        catch (DiskException refusal) when (refusal.IsOutOfSpace && !isWritten)
        {
            round.State = RoundState.Refused;
        }
#pragma warning disable CA1031 // The round's owner throws it, and may be another thread.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            (round.Failure, round.State) = (ExceptionDispatchInfo.Capture(failure), RoundState.Failed);
        }
    }

    private void Write(JournalRound round)
    {
        foreach (ref var entry in CollectionsMarshal.AsSpan(round.Entries))
        {
            var space = _writer.SpaceFor(entry.SizeInBytes);
            var line = Fill(entry, space);
            entry.IsWritten = line is not null;
            Add(space, line);
        }

        if (_place.IsPadded)
        {
            Add(_writer.SpaceFor((int)(_place.End - _writer.Position)), line: null);
        }

        _writer.End(_place.HasTrailer ? Ledger.Trailer() : default, _place.WriteEnd);
    }

    // Later rounds have their places already, so an entry that cannot be copied becomes padding of the same size.
    private void Add(Span<byte> entry, ReceiptLine? line)
    {
        if (line is null)
        {
            var zerosCount = entry.Length - JournalEntry.SizeOf(0, 0);
            Ledger.HeadOf(JournalEntryKind.Padding, Guid.Empty).Begin(entry, "", zerosCount).Clear();
        }

        JournalEntry.Complete(entry);
        _writer.Advance(entry.Length);
        Ledger.Add(line ?? default, _writer.Position);
    }

    private ReceiptLine? Fill(in JournalRound.Entry entry, Span<byte> space)
    {
        var set = entry.Log.Set;
        if (entry.Flush is not { } flush)
        {
            Ledger.HeadOf(JournalEntryKind.Forget, set.TopicId).Begin(space, entry.Name, 0);
            return ReceiptLine.Of(entry.Name, set.TopicId, ReceiptLine.Forgotten, []);
        }

        var segment = flush.Segments[^1];
        if (!segment.Log.TryAcquire())
        {
            return null;
        }

        try
        {
            var head = Ledger.HeadOf(JournalEntryKind.Data, set.TopicId, segment.BaseOffset, flush.FromPosition);
            var records = head.Begin(space, entry.Name, flush.SizeInBytes);
            segment.Appender.CopyUnsynced(flush.FromPosition, records);
            return ReceiptLine.Of(entry.Name, set.TopicId, flush.TargetOffset, records);
        }
        catch (DiskException) when (set.IsClosed)
        {
            // The log was deleted, and nobody waits for it any more.
            return null;
        }
        finally
        {
            segment.Log.Dispose();
        }
    }
}
