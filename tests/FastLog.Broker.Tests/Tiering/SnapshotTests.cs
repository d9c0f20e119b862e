using System.Text;
using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Storage;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Broker.Tests.Tiering;

/// <summary>What leaders keep in the cluster's own folder.</summary>
[Trait("Speed", "Slow")]
public sealed class SnapshotTests : TieredTests
{
    private MetadataImage Image => Recorder.Metadata.Current;

    private string Prefix => $"{SnapshotTopics.FolderOf(Image, Image.FindTopic("t")!.Id)!.Prefix}0/";

    [Fact]
    public async Task A_snapshot_grows_at_its_end_and_the_next_leader_replaces_it_with_its_first_record()
    {
        CreateTable([1, 2]);
        Put("a=1", "b=1", "c=1", "d=1", "e=1");
        var first = await SavedAsync();
        Put("a=2");
        var grown = await SavedAsync();
        Assert.Equal(first.SkipLast(1), grown.Take(first.Count - 1));

        await ElectAsync(2);
        Put("b=2");
        var next = await SavedAsync();

        Assert.All(next, part => Assert.True(part.Epoch > first[0].Epoch));
        Assert.Equal(["a=1", "b=1", "c=1", "d=1", "e=1", "a=2", "b=2"], RecordsOf(next));
    }

    [Fact]
    public async Task The_next_leader_of_an_idle_topic_deletes_what_the_snapshot_has_replaced()
    {
        CreateTable([1, 2]);
        Put("a=1", "b=1");
        var saved = await SavedAsync();
        var last = saved[^1];
        SnapshotPart[] replaced = [last with { Generation = 0 }, last with { FirstOffset = 0, EndOffset = 1 }];
        Array.ForEach(replaced, part => Store.Objects[Prefix + part.Name] = []);

        await ElectAsync(2);

        await Wait.UntilAsync(() => !replaced.Any(part => Store.Objects.ContainsKey(Prefix + part.Name)));
        Assert.Equal(saved, await SavedAsync());
    }

    [Fact]
    public async Task A_key_whose_tombstone_was_compacted_away_before_its_upload_does_not_stay()
    {
        CreateTable([1], ("delete.retention.ms", "0"), ("min.cleanable.dirty.ratio", "0"));
        Put("a=1", "b=1", "c=1");
        await SavedAsync();
        Config = Config with { TaskIntervalMs = long.MaxValue };
        Put("a", "d=1");
        using var cleaner = new LogCleaner(
            [Broker(1).Directory], log => log.LogEndOffset, TimeProvider.System, NullLogger<LogCleaner>.Instance);
        cleaner.Start(new CleanerOptions { BackoffMs = 1, DedupeBufferBytes = 1 << 20 });
        for (var pass = 0; pass < 3; pass++)
        {
            Put("e=1");
            Roll();
            await Wait.UntilAsync(() => ReplicaOn(1).Log.Compaction.CleanedOffset == ReplicaOn(1).Log.LogEndOffset);
        }

        Config = Config with { TaskIntervalMs = 5 };

        Assert.Equal(["b=1", "c=1", "d=1", "e=1"], RecordsOf(await SavedAsync()).Where(record => record != "a="));
    }

    [Fact]
    public async Task A_value_that_compaction_erases_by_its_deadline_leaves_the_store_without_another_write()
    {
        CreateTable([1], ("max.compaction.lag.ms", "1"));
        Put("a=secret", "b=1", "c=1", "d=1", "e=1", "a");
        Assert.Contains("a=secret", RecordsOf(await SavedAsync()));
        Roll();

        using var cleaner = new LogCleaner(
            [Broker(1).Directory], log => log.LogEndOffset, TimeProvider.System, NullLogger<LogCleaner>.Instance);
        cleaner.Start(new CleanerOptions { BackoffMs = 1, DedupeBufferBytes = 1 << 20 });

        await Wait.UntilAsync(() => !Store.Objects.Values.Any(bytes => bytes.AsSpan().IndexOf("secret"u8) >= 0));
        Assert.Equal(["b=1", "c=1", "d=1", "e=1", "a="], RecordsOf(await SavedAsync()));
    }

    [Fact]
    public async Task A_part_that_the_store_has_lost_is_written_again()
    {
        Options = Options with { SweepPeriodMs = 20 };
        CreateTable([1]);
        Put("a=1", "b=1");
        Store.Objects.TryRemove(Prefix + (await SavedAsync())[0].Name, out _);

        Assert.Equal(["a=1", "b=1"], RecordsOf(await SavedAsync()));
    }

    [Fact]
    public async Task A_snapshot_that_has_more_than_the_log_stays_until_the_operator_moves_it()
    {
        CreateTable([1, 2]);
        await SavedAsync();
        var longer = Prefix + new SnapshotPart(Epoch: 0, Generation: 9, 0, EndOffset: 100, 0, 0, IsLast: true).Name;
        Store.Objects[longer] = [];
        await ElectAsync(2);
        Put("a=1");

        await Wait.UntilAsync(
            () => Broker(2).Tiering!.Problem?.Contains($"move {Prefix}", StringComparison.Ordinal) == true);
        Assert.True(Store.Objects.TryRemove(longer, out _));

        Assert.Equal(["a=1"], RecordsOf(await SavedAsync()));
        await Wait.UntilAsync(() => Broker(2).Tiering!.Problem is null);
    }

    [Fact]
    public async Task The_last_copy_of_lost_records_stays_when_the_log_has_passed_it_and_its_broker_restarts()
    {
        CreateTable([1, 2]);
        Put("a=1");
        await StopAsync(2);
        Put("b=lost");
        var saved = await SavedAsync();
        await StopAsync(1);
        Start(2);
        ElectUnclean(2);
        await RefusedAsync();
        Put("c=1", "d=1");
        await StopAsync(2);
        Start(2);
        Controller.Elect("t", 2, isr: [2]);
        await RefusedAsync();

        Assert.Equal(["a=1", "b=lost"], RecordsOf(saved));
        Store.Lose(Prefix);
        Assert.Equal(["a=1", "c=1", "d=1"], RecordsOf(await SavedAsync()));
        await Wait.UntilAsync(() => Problem is null);

        Task RefusedAsync() =>
            Wait.UntilAsync(() => Problem?.Contains($"move {Prefix}", StringComparison.Ordinal) == true);
    }

    [Theory]
    [InlineData("a=2")]
    [InlineData("b=2")]
    [InlineData("a=2", "b=2")]
    public async Task Compaction_of_the_last_saved_batch_is_not_taken_for_a_loss(params string[] later)
    {
        CreateTable([1, 2], ("min.cleanable.dirty.ratio", "0"));
        Client.Produce("t", TestBatch.Build(builder =>
        {
            builder.TryAppend(TestBatch.NowMs - 1000, "a"u8, false, "1"u8, false);
            builder.TryAppend(TestBatch.NowMs, "b"u8, false, "1"u8, false);
        }));
        await SavedAsync();
        Config = Config with { TaskIntervalMs = long.MaxValue };
        Put(later);
        ReplicaOn(2).Log.Roll();
        using var cleaner = new LogCleaner(
            [Broker(2).Directory], log => log.LogEndOffset, TimeProvider.System, NullLogger<LogCleaner>.Instance);
        cleaner.Start(new CleanerOptions { BackoffMs = 1, DedupeBufferBytes = 1 << 20 });
        await Wait.UntilAsync(() => ReplicaOn(2).Log.Compaction.CleanedOffset == ReplicaOn(2).Log.LogEndOffset);
        await ElectAsync(2);

        Assert.Equal(2, RecordsOf(await SavedAsync()).Count);
    }

    [Fact]
    public async Task A_manifest_from_before_the_controllers_went_back_does_not_hide_later_changes()
    {
        var prefix = ClusterManifest.PrefixIn(Image.ClusterFolder!);
        var stale = $"{Image.ClusterFolder!.Prefix}{1_000_000_000:D20}-1.json";
        Store.Objects[stale] = ClusterManifest.Of(Image, _ => null, withUsers: false).Encode();
        Create([1]);

        await Wait.UntilAsync(() =>
        {
            Configure("retention.ms", "-1");
            return NamesIn(prefix) is [var only] && string.CompareOrdinal(only, stale) > 0;
        });
    }

    private List<string> NamesIn(string prefix) =>
        [.. Store.Objects.Keys.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))];

    private void CreateTable(int[] replicas, params (string, string)[] configs) =>
        CreateUntiered(replicas, [("cleanup.policy", "compact"), (TieringRules.SnapshotKey, "true"), .. configs]);

    /// <summary>Writes KEY=VALUE, or the tombstone of KEY.</summary>
    private void Put(params string[] records)
    {
        foreach (var words in records.Select(record => record.Split('=').Select(Encoding.UTF8.GetBytes).ToList()))
        {
            Client.Produce("t", TestBatch.Build(
                builder => builder.TryAppend(TestBatch.NowMs, words[0], false, words[^1], words.Count == 1)));
        }
    }

    /// <summary>Waits until the store has a snapshot of the whole log, and nothing else.</summary>
    private async Task<IReadOnlyList<SnapshotPart>> SavedAsync()
    {
        var chain = new SnapshotChain([]);
        await Wait.UntilAsync(() => NamesIn(Prefix) is var names
            && (chain = SnapshotChain.Choose(names)).Missing is null
            && (chain.Parts.Count, chain.Parts[^1].EndOffset) == (names.Count, ReplicaOn(LeaderId).Log.LogEndOffset));
        return chain.Parts;
    }

    private List<string> RecordsOf(IEnumerable<SnapshotPart> parts)
    {
        List<string> records = [];
        ReadOnlySpan<byte> rest = [.. parts.SelectMany(part => Store.Objects[Prefix + part.Name])];
        for (; !rest.IsEmpty; rest = rest[new RecordBatchView(rest).Bytes.Length..])
        {
            foreach (var record in new RecordBatchView(rest))
            {
                records.Add($"{Encoding.UTF8.GetString(record.Key)}={Encoding.UTF8.GetString(record.Value)}");
            }
        }

        return records;
    }
}
