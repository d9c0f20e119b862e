using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Upkeep;
using FastLog.Iceberg.Writing;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Writing;

public sealed class WriterSimulationTests(ITestOutputHelper output)
{
    private const int SeedsCount = 4;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_record_is_stored_once_through_kills_rivals_and_lost_answers()
    {
        foreach (var seed in Enumerable.Range(TestSeed.Take(output), SeedsCount))
        {
            output.WriteLine($"Running seed {seed}");
            await new Simulation(new Random(seed)).RunAsync();
        }
    }

    /// <summary>Writers without a group. One takes steps while another is in a call to catalog or store.</summary>
    private sealed class Simulation : ICatalog
    {
        private const int WritersCount = 3;

        private readonly Random _random;
        private readonly ManualClock _clock = new();
        private readonly TestLake _lake;
        private readonly List<TestRecord>[] _logs;
        private readonly TableAppender?[] _writers = new TableAppender?[WritersCount];
        private readonly HashSet<int> _busy = [];
        private readonly Queue<(string Name, TableChange Change)> _delayed = new();
        private int _stepsLeft = 80;

        public Simulation(Random random)
        {
            (_random, _lake) = (random, new TestLake(_clock));
            _logs = [NewLog(), NewLog(), NewLog()];
            _lake.Files.BeforeWrite = _ => Happens(2) ? throw new IOException("throttled") : Task.CompletedTask;
        }

        public async Task RunAsync()
        {
            using var lake = _lake;
            while (_stepsLeft > 0)
            {
                await StepAsync();
            }

            var last = await lake.OpenAsync(ValueMode.Schema);
            for (var partition = 0; partition < _logs.Length; partition++)
            {
                await FeedAsync(last, partition, int.MaxValue);
            }

            await last.CommitAsync(Token);
            foreach (var (name, change) in _delayed)
            {
                await ((Task)lake.Catalog.CommitAsync(name, change, Token))
                    .ContinueWith(done => done.Exception?.Handle(e => e is CommitConflictException), Token);
            }

            var places = _logs.SelectMany((log, partition) => log.Select(record => (partition, record)))
                .ToLookup(item => item.record.Value is [], item => (item.partition, item.record.Offset));
            Assert.Equal(places[false], await lake.PlacesAsync());
            Assert.Equal(places[true], await lake.PlacesAsync(TestLake.RejectedName));
            Assert.Equal(places[false].Count(), last.Tables.Progress.Rows);
            Assert.Equal(places[true].Count(), last.Tables.Progress.Rejected);
        }

        public async Task<TableMetadata?> LoadAsync(string name, CancellationToken cancellation)
        {
            await InterruptAsync();
            return await _lake.Catalog.LoadAsync(name, cancellation);
        }

        public Task<TableMetadata> CreateAsync(string name, NewTable table, CancellationToken cancellation) =>
            _lake.Catalog.CreateAsync(name, table, cancellation);

        public async Task<TableMetadata> CommitAsync(string name, TableChange change, CancellationToken cancellation)
        {
            await InterruptAsync();
            if (Happens(12))
            {
                _delayed.Enqueue((name, change));
                throw new CommitUnknownException("the request is still on its way");
            }

            var table = await _lake.Catalog.CommitAsync(name, change, cancellation);
            return Happens(12) ? throw new CommitUnknownException("the answer is lost") : table;
        }

        private bool Happens(int percent) => _stepsLeft > 0 && _random.Next(100) < percent;

        private Task InterruptAsync() => Happens(30) ? StepAsync() : Task.CompletedTask;

        /// <summary>Has holes, tombstones, values without a schema, two days, and later a second schema.</summary>
        private List<TestRecord> NewLog()
        {
            byte[]?[] values = [TestLake.Narrow, TestLake.Narrow, null, [], TestLake.Wide];
            return
            [
                .. Enumerable.Range(0, 30).Where(_ => _random.Next(5) > 0).Select(offset => new TestRecord(
                    offset, values[_random.Next(offset < 8 ? 4 : 5)], _random.Next(-1, 4))),
            ];
        }

        private async Task StepAsync()
        {
            _stepsLeft--;
            _clock.Advance(Happens(2) ? TableUpkeep.UncommittedAgeMax : TimeSpan.FromSeconds(1));
            var index = _random.Next(WritersCount);
            if (!_busy.Add(index))
            {
                return;
            }

            try
            {
                await ActAsync(index);
            }
            catch (IOException)
            {
                // It is killed at this point, or goes on with what it holds.
                _writers[index] = Happens(40) ? null : _writers[index];
            }

            _busy.Remove(index);
        }

        private async Task ActAsync(int index)
        {
            if (Happens(40) && _delayed.TryDequeue(out var late))
            {
                await _lake.Catalog.CommitAsync(late.Name, late.Change, Token);
                return;
            }

            var writer = _writers[index] ??=
                await _lake.OpenAsync(ValueMode.Schema, memoryBytes: Happens(30) ? 1 << 15 : 1 << 24, catalog: this);
            await FeedAsync(writer, Happens(25) ? _random.Next(_logs.Length) : index, _random.Next(4));
            if (Happens(60))
            {
                await writer.CommitAsync(Token);
            }
            else if (Happens(20))
            {
                await new TableUpkeep(this, _lake.Files, TimeSpan.MillisecondsPerHour, _clock)
                    .RunAsync(TestLake.Name, [], Token);
            }
        }

        private async Task FeedAsync(TableAppender writer, int partition, int count)
        {
            while (count-- > 0 && _logs[partition].Find(IsUnread) is { } next)
            {
                await TestLake.AppendAsync(writer, partition, next);
            }

            bool IsUnread(TestRecord record) => record.Offset >= writer.Advance.PositionOf(partition).Offset;
        }
    }
}
