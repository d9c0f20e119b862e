using System.Collections.Immutable;

namespace FastLog.Coordination.Tests.Month;

/// <summary>The census by which the month's tests judge.</summary>
public sealed class ObjectCensusTests
{
    [Fact]
    public void Immutable_collections_count_by_their_entries_and_not_by_the_nodes_that_they_share()
    {
        var older = ImmutableHashSet.CreateRange(Enumerable.Range(0, 100));
        var sharing = CensusOf(older, older.Add(100));
        var rebuilt = CensusOf(older, [.. Enumerable.Range(0, 101)]);
        var larger = CensusOf(older, older.Add(100).Add(101));

        Assert.Empty(rebuilt.GrownSince(sharing));
        Assert.Single(larger.GrownSince(sharing));
    }

    private static ObjectCensus CensusOf(params ImmutableHashSet<int>[] versions) => new(versions, _ => false);
}
