using System.Text;
using FastLog.Client;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Tests.Fakes;
using FastLog.Protocol;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Catalogs;

public sealed class OwnCatalogTests(ITestOutputHelper output)
{
    private const string Name = SmallTable.Name;

    private readonly MemoryFiles _files = new();
    private readonly ManualClock _clock = new();
    private MemoryLedgerLog _log = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Another_process_reads_what_was_committed()
    {
        var reader = Open();
        Assert.Null(await reader.LoadAsync(Name, Token));

        var committed = await CommitAsync(await CreateAsync(), "a");

        var stored = await reader.ReadAsync(Name, Token);
        Assert.Equal(committed.MetadataLocation, stored!.MetadataLocation);
        Assert.Equal(committed.ToBytes(), stored.Json.ToArray());
        Assert.Equal(Name, Assert.Single(await reader.ListAsync(Token)));
    }

    [Fact]
    public async Task Two_creators_get_the_same_table()
    {
        TableMetadata? first = null;
        _files.BeforeWrite = async _ =>
        {
            _files.BeforeWrite = null;
            first = await CreateAsync();
        };

        var second = await CreateAsync();

        Assert.Equal(first!.Uuid, second.Uuid);
        Assert.Single(_files.Contents);
    }

    [Fact]
    public async Task A_table_that_replaces_a_forgotten_one_shares_neither_its_folder_nor_its_commits()
    {
        var forgotten = await CreateAsync();
        _log = new MemoryLedgerLog();

        Assert.NotEqual(forgotten.Location, (await CreateAsync()).Location);
        await Assert.ThrowsAsync<CommitConflictException>(() => CommitAsync(forgotten, "a"));
    }

    [Theory]
    [InlineData("s3://other/fastlog/orders-1/metadata/1.metadata.json")]
    [InlineData("s3://lake/fastlog/payments-1/metadata/1.metadata.json")]
    [InlineData("s3://lake/fastlog/orders-1/../payments-1/metadata/1.metadata.json")]
    [InlineData("s3://lake/fastlog/orders-1/metadata/1.metadata.json")]
    public async Task A_pointer_out_of_the_tables_folder_is_refused(string location)
    {
        _files.Contents[location] = (await CreateAsync()).ToBytes();
        _log.Add(LedgerRecord.Of(new TablePointer(Name, 1, Guid.NewGuid(), location)));

        await Assert.ThrowsAsync<CatalogException>(() => Open().LoadAsync(Name, Token));
    }

    [Fact]
    public async Task A_pointer_of_a_later_release_stops_commits()
    {
        var table = await CreateAsync();
        _log.Add(new($"pointer/{Name}/1/{Guid.NewGuid():N}", Encoding.UTF8.GetBytes("""{"version":2,"value":[]}""")));

        var refusal = await Assert.ThrowsAsync<CatalogException>(() => CommitAsync(table, "a"));

        Assert.Contains("Upgrade", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reported_outcomes_are_true_through_races_lost_answers_late_records_and_compaction()
    {
        var random = TestSeed.Begin(output);
        for (var round = 0; round < 30; round++)
        {
            _log = new MemoryLedgerLog();
            var table = await CreateAsync();

            var outcomes = await RaceAsync(table, random);

            var marks = (await CommitAsync(table, "last")).Properties;
            Assert.All(outcomes, outcome => Assert.Equal(outcome.Value, marks.ContainsKey(outcome.Key)));
            Assert.Equal(1, _log.Compact());
            Assert.Equal(marks.Count, (await Open().LoadAsync(Name, Token))!.Properties.Count);
        }
    }

    // Other things happen before and after each append. Returns whether each commit with a known outcome succeeded.
    private async Task<Dictionary<string, bool>> RaceAsync(TableMetadata table, Random random)
    {
        OwnCatalog[] writers = [Open(), Open(), Open()];
        var outcomes = new Dictionary<string, bool>();
        var late = new Queue<LedgerRecord>();
        var commitsLeft = 20;
        (_log.BeforeAppend, _log.AfterAppend) = (InterfereAsync, _ => InterfereAsync(null));
        while (commitsLeft > 0)
        {
            await TryCommitAsync();
        }

        (_log.BeforeAppend, _log.AfterAppend) = (null, null);
        return outcomes;

        async Task TryCommitAsync()
        {
            var mark = $"mark{commitsLeft--}";
            try
            {
                await writers[random.Next(writers.Length)].CommitAsync(Name, SmallTable.Mark(table, mark), Token);
                outcomes[mark] = true;
            }
            catch (CommitConflictException)
            {
                outcomes[mark] = false;
            }
            catch (CommitUnknownException)
            {
                // The table may have this mark or not.
            }
        }

        async Task InterfereAsync(LedgerRecord? unsent)
        {
            switch (random.Next(12))
            {
                case < 3 when commitsLeft > 0:
                    await TryCommitAsync();
                    break;
                case 3:
                    _log.Compact();
                    writers[random.Next(writers.Length)] = Open();
                    break;
                case 4 or 5 when late.TryDequeue(out var record):
                    _log.Add(record);
                    break;
                case 6 when unsent is not null:
                    late.Enqueue(unsent);
                    throw new KafkaException(ErrorCode.RequestTimedOut);
                case 6:
                    throw new KafkaException(ErrorCode.NetworkException);
            }
        }
    }

    private OwnCatalog Open() => new(new TableLedger(_log, _clock), _files, MemoryCatalog.Folder, _clock);

    private Task<TableMetadata> CreateAsync() => Open().CreateAsync(Name, SmallTable.New, Token);

    private Task<TableMetadata> CommitAsync(TableMetadata table, string mark) =>
        Open().CommitAsync(Name, SmallTable.Mark(table, mark), Token);
}
