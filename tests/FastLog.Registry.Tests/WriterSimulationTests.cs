using FastLog.Registry.Rules;
using FastLog.Registry.State;
using FastLog.Registry.Store;
using FastLog.Schemas;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Registry.Tests;

/// <summary>
/// The real stores of three nodes register and delete at once, on one thread and under one seed, while nodes are killed
/// and the topic fails in all ways of <see cref="SimulatedTopic"/>. FASTLOG_REGISTRY_SEEDS runs more histories.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class WriterSimulationTests(ITestOutputHelper output)
{
    [Fact]
    public Task No_id_is_given_twice_and_no_change_is_lost_or_made_twice() => Task.Run(() =>
    {
        var first = TestSeed.Take(output);
        var count = Environment.GetEnvironmentVariable("FASTLOG_REGISTRY_SEEDS") is { } given
            ? int.Parse(given)
            : LongRun.Choose(10, whenLong: 40);
        var changesCount = 0;
        for (var seed = first; seed != first + count; seed++)
        {
            var run = new History(seed);
            Assert.True(run.Play() is [], $"Seed {seed}: {string.Join("; ", run.Faults)}");
            changesCount += run.Topic.History.Count;
        }

        output.WriteLine($"{count} histories, {changesCount} changes.");
        Assert.True(changesCount > 10 * count);
    });

    [Fact]
    public Task A_seed_repeats_its_history() => Task.Run(() =>
    {
        History[] runs = [new(7), new(7)];
        Array.ForEach(runs, run => run.Play());

        Assert.Equal(
            runs[0].Topic.History.SelectMany(batch => batch.Records),
            runs[1].Topic.History.SelectMany(batch => batch.Records));
    });

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false, Explicit = true)]
    public Task Without_the_fence_or_any_trace_of_the_highest_id_an_id_is_given_twice(
        bool isFenced, bool keepsHighestId) => Task.Run(() => Assert.Contains(
        Enumerable.Range(0, 1000),
        seed => new History(seed, isFenced, keepsHighestId, showsGaps: keepsHighestId).Play()
            .Exists(fault => fault.Contains("given twice"))));

    [Fact]
    public Task The_gaps_that_lost_records_leave_keep_their_ids_taken() => Task.Run(() => Assert.All(
        Enumerable.Range(0, 20), seed => Assert.Empty(new History(seed, keepsHighestId: false).Play())));

    private sealed class History
    {
        private const int DurationMs = 3_000;

        private readonly ManualClock _clock = new();
        private readonly Random _random;
        private readonly bool _keepsHighestId;
        private readonly SchemaStore[] _stores = new SchemaStore[3];
        private readonly List<Task> _nodes = [];
        private int _requestsCount;

        public History(int seed, bool isFenced = true, bool keepsHighestId = true, bool showsGaps = true)
        {
            (_random, _keepsHighestId) = (new Random(seed), keepsHighestId);
            Topic = new SimulatedTopic(_clock, _random) { IsFenced = isFenced, ShowsGaps = showsGaps };
        }

        public SimulatedTopic Topic { get; }

        public List<string> Faults { get; } = [];

        public List<string> Play()
        {
            Array.ForEach([0, 1, 2], Restart);
            Every(5, Topic.Commit);
            Every(200, Topic.ChangeLeader);
            Every(300, () => Restart(_random.Next(_stores.Length)));
            Every(100, () => Topic.Compact(
                _stores.Min(store => store.State.EndOffset),
                record => !_keepsHighestId && record.Key == RecordKey.HighestId.ToString()));
            _clock.Advance(DurationMs);
            Faults.AddRange(_nodes.Where(node => node.IsFaulted).Select(node => node.Exception!.ToString()));
            CheckLog();
            return Faults;
        }

        private void Every(int msMax, Action action) => _clock.After(_random.Next(1, msMax), () =>
        {
            action();
            Every(msMax, action);
        });

        // The store before it goes on with its request, as a node does that was cut off and is not dead.
        private void Restart(int node) => _nodes.Add(ServeAsync(node));

        private async Task ServeAsync(int node)
        {
            var request = 0;
            var store = _stores[node] = new SchemaStore(Topic.Connect(() => request), _clock, NullLogger.Instance);
            while (_stores[node] == store)
            {
                request = ++_requestsCount;
                var (subject, committed) = ($"s{_random.Next(2)}", Topic.HighWatermark);
                var decide = Draw(subject);
                try
                {
                    var records = await store.WriteAsync(Decide, CancellationToken.None);
                    if (records.Count > 0 && !Topic.History.Exists(batch => batch.Records.SequenceEqual(records)))
                    {
                        Faults.Add($"request {request} was acknowledged and is not committed");
                    }
                }
                catch (RegistryException e) when (e.Status < 500)
                {
                    if (Topic.History.Exists(batch => batch.Request == request))
                    {
                        Faults.Add($"request {request} was refused and is committed");
                    }
                }
                catch (RegistryException)
                {
                    // It may be stored or not, and the client is told so.
                }

                Change<IReadOnlyList<SchemaRecord>> Decide(RegistryState state)
                {
                    Assert.True(state.EndOffset >= committed, "decided without a change that came before");
                    var records = decide(state);
                    return new(records, records);
                }
            }
        }

        private Func<RegistryState, IReadOnlyList<SchemaRecord>> Draw(string subject)
        {
            var schema = new SchemaSource(SchemaType.Avro, Rest.Record("R", $"f{_random.Next(30)}?"));
            return _random.Next(6) switch
            {
                0 => state => Deletion.OfVersion(state, subject, RegistryState.Latest, isPermanent: false).Records,
                1 => state => Deletion.OfSubject(state, subject, isPermanent: false).Records,
                2 or 3 => state => Deletion.OfVersion(state, subject, RegistryState.Latest, isPermanent: true).Records,
                _ => state => new Registration(subject, new SchemaContent(schema)).Decide(state).Records,
            };
        }

        private void CheckLog()
        {
            Faults.AddRange(Topic.History.CountBy(batch => batch.Request).Where(request => request.Value > 1)
                .Select(request => $"request {request.Key} was stored twice"));
            Dictionary<int, string> texts = [];
            Dictionary<string, int?> ids = [];
            var records = Topic.History.SelectMany(batch => batch.Records);
            foreach (var record in records.Where(one => one.Key.Contains(RecordKey.Schema)))
            {
                var value = record.ParseValue();
                if (value?.Number("id") is { } id)
                {
                    texts.TryAdd(id, value.Text("schema")!);
                    Faults.AddRange(texts[id] == value.Text("schema") ? [] : [$"id {id} was given twice"]);
                    Faults.AddRange((ids.GetValueOrDefault(record.Key) ?? id) == id ? [] : [$"{record.Key} is lost"]);
                }

                ids[record.Key] = value?.Number("id");
            }
        }
    }
}
