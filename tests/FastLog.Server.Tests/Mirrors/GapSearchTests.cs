using FastLog.Operations.Mirrors;
using FastLog.Records;

namespace FastLog.Server.Tests.Mirrors;

public sealed class GapSearchTests
{
    private readonly GapSearch _search = new(Guid.Empty);

    [Fact]
    public void Offsets_between_batches_between_reads_and_in_empty_batches_are_gaps()
    {
        _search.IncludeAllBelow(12);

        _search.Take([Batch(0), Batch(4)]);
        _search.Take([Batch(7), Batch(8, recordsCount: 0), Batch(9), Batch(10), Batch(11), Batch(20)]);

        Assert.Equal([new(1, 4), new(5, 7), new(8, 9)], _search.Gaps);
        Assert.Null(_search.NextOffset);
    }

    [Fact]
    public void Nothing_is_read_twice_or_below_the_start()
    {
        _search.IncludeAllBelow(5);
        _search.Include(new(2, 4));
        _search.Take([Batch(4)]);
        _search.StartAt(3);
        Assert.Equal(3, _search.NextOffset);
        _search.Take([Batch(4)]);

        _search.IncludeAllBelow(9);
        _search.Include(new(2, 4));

        Assert.Equal((5, new OffsetSpan(3, 4)), (_search.NextOffset, Assert.Single(_search.Gaps)));
    }

    [Fact]
    public void The_gaps_of_an_earlier_compaction_do_not_hide_a_lost_segment()
    {
        _search.IncludeAllBelow(1_001);

        _search.Take([.. Enumerable.Range(0, 100).Select(number => Batch(2 * number)), Batch(1_000)]);

        Assert.Equal((GapSearch.GapsMax, new OffsetSpan(199, 1_000)), (_search.Gaps.Count, _search.Gaps[0]));
    }

    private static RecordBatchHeader Batch(long offset, int recordsCount = 1) =>
        new() { BaseOffset = offset, RecordsCount = recordsCount };
}
