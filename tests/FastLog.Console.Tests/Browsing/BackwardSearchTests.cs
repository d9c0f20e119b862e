using FastLog.WebConsole.Browsing;

namespace FastLog.WebConsole.Tests.Browsing;

public sealed class BackwardSearchTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Pages_bring_every_match_once_and_the_newest_first(bool isInOrder)
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var (density, limit) = (random.NextDouble(), random.Next(1, 12));
            List<(ShownRecord Record, bool Matches)>[] logs = [[], [], [], []];
            for (var timeMs = 0; timeMs < 200; timeMs++)
            {
                // The partitions get records at very different rates, and the last one gets none.
                var partition = random.Next(20) switch { 0 => 0, < 5 => 1, _ => 2 };
                var stampMs = isInOrder ? timeMs : random.Next(200);
                logs[partition].Add(
                    (new(partition, logs[partition].Count, stampMs, null, null, 0, []), random.NextDouble() < density));
            }

            List<ShownRecord> found = [];
            for (var cursor = logs.Select((log, at) => (at, (long)log.Count)).ToList(); cursor.Count > 0;)
            {
                var search = new BackwardSearch(cursor.Select(end => (end.Item1, 0L, end.Item2)), limit);
                var page = ReadPage(search, logs, random);
                cursor = [.. search.Cursor];
                Assert.True(page.Count == limit || (page.Count < limit && cursor.Count == 0), $"seed {seed}");
                found.AddRange(page);
            }

            var matches = logs.SelectMany(log => log).Where(one => one.Matches).Select(one => one.Record);
            Assert.Equal(
                matches.OrderByDescending(KeyOf), isInOrder ? found : [.. found.OrderByDescending(KeyOf)]);
        }

        static (long, int, long) KeyOf(ShownRecord record) => (record.TimestampMs, record.Partition, record.Offset);
    }

    private static List<ShownRecord> ReadPage(
        BackwardSearch search, List<(ShownRecord Record, bool Matches)>[] logs, Random random)
    {
        List<ShownRecord> page = [];
        while (search.NextWindows(random.Next(1, 30)) is { Count: > 0 } windows)
        {
            foreach (var (record, matches) in windows.SelectMany(at => logs[at.Partition][(int)at.First..(int)at.End]))
            {
                search.See(record.Partition, record.TimestampMs);
                if (matches)
                {
                    search.Add(record);
                }
            }

            page.AddRange(search.Take());
        }

        return page;
    }
}
