using System.Collections.Immutable;

namespace FastLog.Coordination.Tests.Month;

/// <summary>Tests the census with which the month tests look for leaks.</summary>
public sealed class ObjectCensusTests
{
    [Fact]
    public void Immutable_collections_count_by_their_entries_and_not_by_the_nodes_that_they_share()
    {
        var older = ImmutableHashSet.CreateRange(Enumerable.Range(0, 100));
        var sharing = CensusOf(older, older.Add(100));
        var rebuilt = CensusOf(older, ImmutableHashSet.CreateRange(Enumerable.Range(0, 101)));
        var larger = CensusOf(older, older.Add(100).Add(101));

        Assert.Empty(rebuilt.GrownSince(sharing));
        Assert.Single(larger.GrownSince(sharing));
    }

    [Fact]
    public void A_value_that_grows_inside_an_immutable_dictionary_shows_also_through_the_keys_alone()
    {
        List<int> offsets = [1];
        var byTopic = ImmutableDictionary<string, List<int>>.Empty.Add("orders", offsets);
        var (whole, keys) = (CensusOf(byTopic), CensusOf(byTopic.Keys));

        offsets.AddRange(Enumerable.Range(0, 100));

        Assert.NotEmpty(CensusOf(byTopic).GrownSince(whole));
        Assert.NotEmpty(CensusOf(byTopic.Keys).GrownSince(keys));
    }

    private static ObjectCensus CensusOf(params object[] roots) => new(roots, _ => false);
}
