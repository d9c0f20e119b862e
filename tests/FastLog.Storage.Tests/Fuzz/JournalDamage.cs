using FastLog.Records;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Storage.Tests;

/// <summary>
/// Damages the journal in a copy of a fuzzed directory, and starts on the copy twice. A flipped bit costs nothing.
/// After any other damage a log has its durable batches or knows that it lacks some, and serves no wrong ones.
/// </summary>
internal sealed class JournalDamage(Random random, LogStand stand, FuzzedLog[] logs)
{
    public void Check()
    {
        stand.Directory.WriteBehind();
        var disk = stand.Simulation!.Copy(stand.RootPath, isSyncedOnly: random.Next(2) == 0);
        var journal = stand.Simulation!.ReadAll(stand.JournalPath);
        disk.WriteAll(stand.JournalPath, journal);
        var position = ChoosePosition(disk, journal.Length);
        var kind = random.Next(6);
        Action damage = kind switch
        {
            0 => () => disk.FlipBit(stand.JournalPath, position, random.Next(8)),
            1 => () => disk.Zero(stand.JournalPath, position / 512 * 512, 512),
            2 => () => disk.Zero(stand.JournalPath, position / 4096 * 4096, 4096),
            3 => () => disk.MakeUnreadable(stand.JournalPath, position),
            4 => () => disk.Shorten(stand.JournalPath, position),
            _ => () => disk.Lose(stand.JournalPath),
        };
        damage();
        for (var start = 0; start < 2; start++)
        {
            var directory = LogDirectory.OpenWith(
                stand.RootPath, stand.DirectoryOptions, disk, new ManualClock(), NullLogger.Instance, false);
            foreach (var log in logs)
            {
                Check(directory, log, mayLose: kind > 0, $"damage {kind} at {position}, start {start}, log {log}");
            }

            disk.Crash();
        }
    }

    // Most of the file is padding or unused, and the newest entries have the fewest witnesses.
    private int ChoosePosition(SimulatedFileSystem disk, int length)
    {
        using var file = disk.Open(stand.JournalPath, FileOpenMode.ReadWrite);
        var entries = new JournalReader(file).Scan().Entries
            .Where(entry => entry.Head.Kind != JournalEntryKind.Padding)
            .OrderByDescending(entry => entry.Sequence)
            .Take(random.Next(2) == 0 ? logs.Length + 1 : int.MaxValue)
            .ToList();
        if (entries.Count == 0 || random.Next(5) == 0)
        {
            return random.Next(length);
        }

        var chosen = entries[random.Next(entries.Count)];
        return (int)random.NextInt64(chosen.Start, chosen.End);
    }

    private void Check(LogDirectory directory, FuzzedLog fuzzed, bool mayLose, string story)
    {
        PartitionLog log;
        try
        {
            log = directory.CreateOrOpen(fuzzed.Log.Partition, LogStand.TopicId, stand.Config);
        }
        catch (LogCorruptException) when (mayLose)
        {
            return;
        }

        var isDamaged = mayLose && log.Damage.Offset is not null;
        Assert.True(log.LogEndOffset <= fuzzed.Model.EndOffset, $"{story}: ends at {log.LogEndOffset}");
        foreach (var batch in fuzzed.Model.Batches)
        {
            var served = LogStand.Take(log.Read(batch.LastOffset, 1, long.MaxValue, atLeastOneBatch: true));
            var isRight = RecordBatchHeader.TryRead(served, out var header) && header.BaseOffset <= batch.LastOffset
                ? served.AsSpan().SequenceEqual(batch.Bytes)
                : isDamaged || batch.LastOffset >= fuzzed.Model.DurableEndOffset;
            Assert.True(isRight, $"{story}: offset {batch.LastOffset} is {(served is null ? "lost" : "wrong")}");
        }
    }
}
