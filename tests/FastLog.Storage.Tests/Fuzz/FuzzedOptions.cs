using FastLog.Storage.Tests.Logs;

namespace FastLog.Storage.Tests.Fuzz;

/// <summary>Chooses the options of a fuzzed directory by its seed.</summary>
internal static class FuzzedOptions
{
    public static LogDirectoryOptions Of(int seed, Random random, int journalBytes, bool isPlanned, bool takesSnapshots)
    {
        var (kernel, takenPercent) = (new Random(seed), seed % 7 < 4 ? 0 : seed % 7 < 6 ? 5 : 100);
        return LogStand.Options with
        {
            // Only halves of several blocks have room for padding and trailers.
            CommitJournalBytes = journalBytes * (seed % 3 == 0 ? 1 : 16),
            SpaceReserveBytes = random.Next(2) * 16_000,
            // Sometimes all indexes share one page.
            IndexCacheBytes = seed % 2 * 100_000,
            // No gathering, too little memory for all logs, or enough; with readers that are forgotten at the next
            // append, or hardly ever.
            AppendBufferBytes = seed / 2 % 4 * 32 * 1024,
            // No lookback, or a kernel that takes none of it, some, or all that it is offered.
            LookbackBytes = seed % 7 < 2 ? 0 : 128 * 1024,
            LookbackSource = new ModelPages(pages => TakeSome(pages, kernel, takenPercent)),
            UnreadMsMin = seed / 16 % 3 * 300,
            // Direct writes at any rate, or only while the planner saves bytes.
            DirectBytesPerSecondMin = seed % 5 < 2 ? int.MaxValue : 0,
            WritebackStepBytes = 512,
            SnapshotRule = takesSnapshots ? SnapshotSteps.RuleOf(seed) : LogStand.Options.SnapshotRule,
            PlannerScale = isPlanned
                ? new(BlockBytes: 4 << (seed % 4), WindowMs: 400)
                : LogStand.Options.PlannerScale,
            DiskLimit = isPlanned ? new(Bytes: 1_000, Requests: 400.0 / (4 << (seed % 4))) : default,
        };
    }

    private static void TakeSome(Memory<byte> pages, Random kernel, int percent)
    {
        for (var at = 0; at < pages.Length; at += IFile.BlockBytes)
        {
            pages.Span.Slice(at, kernel.Next(100) < percent ? IFile.BlockBytes : 0).Clear();
        }
    }
}
