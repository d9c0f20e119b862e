using FastLog.Metadata.Images;
using FastLog.Testing;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;

namespace FastLog.Tiering.Tests.Restore;

public sealed class SegmentChainTests(ITestOutputHelper output)
{
    private const int HistoriesCount = 3000;

    private static readonly RemoteFolder Folder = new(Guid.NewGuid(), "t");

    // FIRST-END@EPOCH; ! is damaged, ? is unfinished, + has a rebuilt manifest.
    [Theory]
    [InlineData(null, "", "0-0:", "")]
    [InlineData(null, "0-10@0 10-20@0 20-30@0?", "0-20: 0-10@0 10-20@0", "")]
    [InlineData(null, "70-80@3", "0-80: 70-80@3", "0-70")]
    [InlineData(70L, "70-80@3", "70-80: 70-80@3", "")]
    [InlineData(15L, "0-10@0 10-20@0", "15-20: 10-20@0", "")]
    [InlineData(50L, "0-10@0 10-20@0!", "50-50:", "")]
    [InlineData(null, "0-10@0 10-20@0 20-30@0 10-20@1", "0-20: 0-10@0 10-20@1", "")]
    [InlineData(null, "0-10@0 10-20@0 10-15@1?", "0-20: 0-10@0 10-20@0", "")]
    [InlineData(null, "0-10@0 10-20@0! 10-15@1 15-25@1", "0-25: 0-10@0 10-15@1 15-25@1", "")]
    [InlineData(null, "0-10@0 10-20@0 10-20@1? 20-30@1", "0-30: 0-10@0 20-30@1", "10-20")]
    [InlineData(null, "0-10@0 10-20@0 10-20@1!", "0-20: 0-10@0", "10-20")]
    [InlineData(null, "0-10@0 20-30@0", "0-30: 0-10@0 20-30@0", "10-20")]
    [InlineData(5L, "20-30@0", "5-30: 20-30@0", "5-20")]
    [InlineData(null, "0-10@0! 10-20@0!", "0-20:", "0-20")]
    [InlineData(null, "0-10@0 10-20@0 15-30@0", "0-30: 0-10@0 10-20@0", "20-30")]
    [InlineData(null, "0-10@0+ 10-20@0 20-30@0+ 40-50@0+", "0-30: 0-10@0 10-20@0 20-30@0", "")]
    [InlineData(null, "0-10@0 10-20@0 10-15@1+", "0-15: 0-10@0 10-15@1", "")]
    [InlineData(5L, "0-10@0 20-30@0 30-40@0! 40-50@1", "5-50: 0-10@0 20-30@0 40-50@1", "10-20 30-40")]
    public void The_chain_is_chosen_and_what_it_lacks_is_named(long? mark, string found, string log, string leftOut)
    {
        var chain = SegmentChain.Choose(
            Folder, mark, [.. found.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Parse)]);

        var segments = chain.Log.Segments.Where(one => !one.IsGap)
            .Select(one => $" {one.FirstOffset}-{one.EndOffset}@{one.LeaderEpoch}");
        Assert.Equal(log, $"{chain.Log.StartOffset}-{chain.Log.EndOffset}:{string.Concat(segments)}");
        Assert.Equal(leftOut, string.Join(' ', chain.LeftOut.Select(one => $"{one.FirstOffset}-{one.EndOffset}")));
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public void All_that_was_recorded_comes_back_with_the_records_that_it_had()
    {
        var random = TestSeed.Begin(output);
        for (var round = 0; round < HistoriesCount; round++)
        {
            var history = new History(random);

            var chain = SegmentChain.Choose(Folder, history.Mark, [.. history.Store.Shuffle()]);

            Assert.Empty(chain.LeftOut);
            Assert.Equal(history.Recorded.StartOffset, chain.Log.StartOffset);
            Assert.True(chain.Log.EndOffset >= history.Recorded.EndOffset);
            history.AssertSameRecords(chain.Log);
        }
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public void Damage_never_costs_a_recorded_offset_unnoticed_and_never_yields_other_records()
    {
        var random = TestSeed.Begin(output);
        for (var round = 0; round < HistoriesCount; round++)
        {
            var history = new History(random);
            var damaged = history.Store.Select(one => random.Next(6) == 0 ? one with { Manifest = null } : one);

            var chain = SegmentChain.Choose(Folder, history.Mark, [.. damaged]);

            var accounted = chain.Log.Segments.Where(one => !one.IsGap)
                .Select(one => new OffsetRange(one.FirstOffset, one.EndOffset)).Concat(chain.LeftOut).ToList();
            for (var offset = history.Recorded.StartOffset; offset < history.Recorded.EndOffset; offset++)
            {
                Assert.Single(accounted, range => range.FirstOffset <= offset && offset < range.EndOffset);
            }

            Assert.Equal(history.Recorded.StartOffset, chain.Log.StartOffset);
            history.AssertSameRecords(chain.Log);
        }
    }

    private static FoundSegment Parse(string text)
    {
        var numbers = text.TrimEnd('!', '?', '+').Split('-', '@').Select(int.Parse).ToArray();
        var whole = Whole(new RemoteSegment(Guid.NewGuid(), numbers[0], numbers[1], 1, 1, numbers[2]));
        return char.IsDigit(text[^1]) ? whole
            : new FoundSegment(whole.Name, text[^1] == '!', text[^1] == '+' ? whole.Manifest : null);
    }

    private static FoundSegment Whole(RemoteSegment segment) => new(
        new ObjectName(segment.FirstOffset, segment.EndOffset, segment.LeaderEpoch, segment.Id),
        IsFinished: true,
        new SegmentManifest(1, segment, [new(segment.LeaderEpoch, segment.FirstOffset)]));

    /// <summary>Leaders upload, fail, sweep and delete. Every election is unclean, so that segments hold the same
    /// records only if they are of the same epoch.</summary>
    private sealed class History
    {
        public History(Random random)
        {
            foreach (var epoch in Enumerable.Range(0, random.Next(1, 8)))
            {
                // A leader's segments end where its log has rolled, in every attempt.
                var size = random.Next(2, 9);
                for (var steps = random.Next(6); steps > 0; steps--)
                {
                    Upload(random, epoch, size);
                    if (random.Next(6) == 0)
                    {
                        Recorded = Recorded.StartAt(random.NextInt64(Recorded.EndOffset + 3));
                        Mark = Recorded.StartOffset;
                    }

                    Store.RemoveAll(one => random.Next(4) == 0
                        && one.Name.EndOffset <= Recorded.EndOffset
                        && Recorded.Segments.All(segment => segment.Id != one.Name.SegmentId));
                }
            }
        }

        public List<FoundSegment> Store { get; } = [];

        public RemoteLog Recorded { get; private set; } = new(Folder);

        public long? Mark { get; private set; }

        public void AssertSameRecords(RemoteLog log)
        {
            for (var offset = log.StartOffset; offset < Math.Min(log.EndOffset, Recorded.EndOffset); offset++)
            {
                if (log.Segments[log.IndexOf(offset)] is { IsGap: false } segment)
                {
                    Assert.Equal(Recorded.Segments[Recorded.IndexOf(offset)].LeaderEpoch, segment.LeaderEpoch);
                }
            }
        }

        private void Upload(Random random, int epoch, int size)
        {
            List<RemoteSegment> run = [];
            var count = random.Next(1, 4);
            for (var first = Recorded.EndOffset; run.Count < count; first = run[^1].EndOffset)
            {
                run.Add(new RemoteSegment(Guid.NewGuid(), first, ((first / size) + 1) * size, 1, 1, epoch));
            }

            var finishedCount = random.Next(3) == 0 ? random.Next(run.Count) : run.Count;
            Store.AddRange(run.Select((segment, index) =>
                index < finishedCount ? Whole(segment) : new FoundSegment(ObjectName.Of(segment), false, null)));
            if (finishedCount == run.Count && random.Next(3) > 0)
            {
                Recorded = Recorded.Append(run, []);
            }
        }
    }
}
