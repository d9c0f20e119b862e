using FastLog.Metadata.Images;

namespace FastLog.Metadata.Tests.Images;

public sealed class ChangeHistoryTests
{
    private static readonly Author Ann = new("User:ann", "10.0.0.1", "admin");

    [Fact]
    public void A_full_kind_loses_its_oldest_entries_and_other_kinds_lose_none()
    {
        var history = ChangeHistory.Empty.With(Of(ChangeKinds.TopicDeleted, "orders", 0))
            .With(Enumerable.Range(1, 5_000).Select(number => Of(ChangeKinds.RecordsDeleted, $"t{number}", number)));

        var names = history.All.Where(change => change.Kind != ChangeKinds.Gap).Select(one => one.Resource).ToList();
        Assert.InRange(names.Count, 2_000, 3_000);
        Assert.Equal(("orders", $"t{5_002 - names.Count}", "t5000"), (names[0], names[1], names[^1]));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(5_000, 1_000)]
    public void A_flood_of_one_user_leaves_half_of_a_kind_to_the_others(int ofAnn, int keptMin)
    {
        var bob = Ann with { User = "User:bob" };

        var history = ChangeHistory.Empty.With(Deletions(ofAnn, Ann)).With(Deletions(5_000, bob));

        var names = history.All.ToLookup(change => change.Author, change => change.Resource);
        Assert.InRange(names[Ann].Count(), keptMin, ofAnn);
        Assert.InRange(history.All.Count(), 2_000, 3_000);
        Assert.Equal(($"t{ofAnn}", "t5000"), (names[Ann].Last(), names[bob].Last()));

        static IEnumerable<Change> Deletions(int count, Author author) => Enumerable.Range(1, count)
            .Select(number => Of(ChangeKinds.TopicDeleted, $"t{number}", number).By(author, number));
    }

    [Fact]
    public void What_is_pushed_out_leaves_one_gap_that_a_snapshot_keeps_however_many_users_flood()
    {
        var history = ChangeHistory.Empty.With(Enumerable.Range(1, 5_000).Select(number =>
            Of(ChangeKinds.ConfigChanged, $"t{number}", number).By(Ann with { User = $"User:{number}" }, number)));

        var again = ChangeHistory.Empty.With(history.All.Select(change => Change.Decode(change.Encode())!));

        var gap = Assert.Single(again.All, change => change.Kind == ChangeKinds.Gap);
        var dropped = 5_000L - again.All.Count(change => change.Kind == ChangeKinds.ConfigChanged);
        Assert.Equal(history.All.Select(change => $"{change}"), again.All.Select(change => $"{change}"));
        Assert.Equal(("config-changed", dropped, 1L, dropped), (gap.Resource, gap.Count, gap.FirstTimeMs, gap.TimeMs));
        Assert.Equal((33, $"User:{dropped}"), (gap.Details.Count, gap.Details[0]));
        Assert.True(gap.MayHideChangesBy("1"));
    }

    [Fact]
    public void Repeats_are_merged_by_partition_but_other_authors_and_other_values_are_not()
    {
        var history = ChangeHistory.Empty.With(
        [
            Of(ChangeKinds.RecordsDeleted, "t", 1, "partition 0: a", "partition 1: a"),
            Of(ChangeKinds.RecordsDeleted, "t", 2, "partition 0: b"),
            Of(ChangeKinds.RecordsDeleted, "t", 3).By(Ann with { User = "User:bob" }, 3),
            Of(ChangeKinds.ConfigChanged, "t", 4, "a=1"),
            Of(ChangeKinds.ConfigChanged, "t", 5, "a=2"),
        ]);

        var merged = history.All.First();
        Assert.Equal((4, 2L, 1L, 2L), (history.All.Count(), merged.Count, merged.FirstTimeMs, merged.TimeMs));
        Assert.Equal(["partition 0: b", "partition 1: a"], merged.Details);
    }

    [Fact]
    public void Texts_of_clients_are_bounded_and_have_no_control_characters()
    {
        var text = "\u001b" + new string('x', 30_000);

        var change = Of(ChangeKinds.ConfigChanged, text, 1, [.. Enumerable.Repeat(text, 500)])
            .By(new(text, "", text), 1);

        Assert.InRange(change.Encode().Length, 1, 10_000);
        Assert.DoesNotContain(change.Texts, one => one.Any(char.IsControl));
    }

    [Fact]
    public void A_snapshot_keeps_the_history_in_records_that_Kafka_passes_over()
    {
        var change = Of(ChangeKinds.OffsetsReset, "g", 7, "partition 0: to 1") with { Topic = "t" };
        var image = new MetadataDraft(MetadataImage.Empty("c"));
        image.ApplySnapshot([change.ToRecord(), change.By(Ann, 9).ToRecord()], 2, 1);

        var stored = Assert.Single(MetadataCodec.Encode(ImageRecords.Of(image.ToDelta().After)));
        var again = new MetadataDraft(MetadataImage.Empty("c"));
        again.ApplySnapshot([MetadataCodec.Decode(stored)], 2, 1);

        // Frame 1, NoOpRecord, version 0, one tagged field.
        Assert.Equal([1, 20, 0, 1], stored[..4].ToArray());
        var read = Assert.Single(again.ToDelta().After.Changes.All);
        Assert.Equal((change.ToString(), 2L, 7L, 9L), (read.ToString(), read.Count, read.FirstTimeMs, read.TimeMs));
    }

    [Fact]
    public void Version_0_is_read_and_a_later_version_is_passed_over()
    {
        const string Fields = "026b" + "0274" + "0272" + "01" + "020264" + "0275" + "0261" + "0263"
            + "0000000000000002" + "0000000000000001" + "0000000000000003" + "00";

        Assert.Equal(
            "k t 'r' by u from 'a' with client 'c'; d",
            Change.Decode(Convert.FromHexString("0000" + Fields))!.ToString());
        Assert.Null(Change.Decode(Convert.FromHexString("0001" + Fields)));
    }

    private static Change Of(string kind, string name, long timeMs, params string[] details) =>
        new Change(kind, Change.TopicType, name, details).By(Ann, timeMs);
}
