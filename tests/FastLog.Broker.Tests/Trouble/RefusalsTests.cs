using FastLog.Broker.Trouble;
using FastLog.Protocol;

namespace FastLog.Broker.Tests.Trouble;

public sealed class RefusalsTests
{
    private const int MinuteMs = 60_000;

    private readonly RecordingLogger _log = new();
    private readonly Refusals _refusals;

    public RefusalsTests() => _refusals = new(_log);

    [Theory]
    [InlineData("topics")]
    [InlineData("client ids")]
    [InlineData("addresses")]
    [InlineData("routine errors")]
    public void A_flood_stays_within_the_bound_and_leaves_the_others_in_the_list(string ofNew)
    {
        Add(0, user: "User:quiet");
        Add(0, clientId: "neighbour", count: 2);
        for (var i = 0; i < 5 * Refusals.EntriesMax; i++)
        {
            Add(
                nowMs: i,
                user: ofNew == "routine errors" ? $"User:{i}" : "User:app",
                clientId: ofNew == "client ids" ? $"id-{i}" : "noisy",
                host: ofNew == "addresses" ? $"host-{i}" : "host",
                topic: ofNew == "topics" ? $"{i}{new string('t', 30_000)}" : "t",
                count: ofNew == "topics" ? 100 : 1,
                effect: ofNew == "routine errors" ? ErrorEffect.Routine : ErrorEffect.LostWrite);
        }

        var rows = _refusals.Since(0).ToList();
        Assert.InRange(rows.Count, Refusals.EntriesMax / 2, Refusals.EntriesMax + 2);
        Assert.All(rows, row => Assert.InRange(row.Key.Topic!.Length, 1, 300));
        Assert.Contains(rows, row => row.Key.Client.User == "User:quiet");
        Assert.Contains(rows, row => row.Key.Client.ClientId == "neighbour");
        Assert.True(_refusals.DroppedMs > 0);
        Assert.InRange(_log.Lines.Count, 2, Refusals.LinesPerMinuteMax);
    }

    [Fact]
    public void A_full_table_makes_room_once_a_second_and_admits_what_it_drops_in_between()
    {
        for (var i = 0; i < 2 * Refusals.EntriesMax; i++)
        {
            Add(0, topic: $"{i}");
        }

        Add(999, topic: "early");
        Assert.Equal((Refusals.EntriesMax, 0), (_refusals.Since(0).Count(), _refusals.Since(999).Count()));
        Assert.Equal(999, _refusals.DroppedMs);

        Add(1_000, topic: "late");
        Assert.Equal("late", Assert.Single(_refusals.Since(999)).Key.Topic);
    }

    [Theory]
    [InlineData(ErrorEffect.Routine)]
    [InlineData(ErrorEffect.Refused)]
    public void A_flood_of_other_errors_does_not_keep_out_a_lost_write(ErrorEffect effect)
    {
        for (var i = 0; i < 2 * Refusals.EntriesMax; i++)
        {
            Add(0, topic: $"{i}", effect: effect);
        }

        Add(1, topic: "orders");

        Assert.Equal("orders", Assert.Single(_refusals.Since(1)).Key.Topic);
        Assert.Single(_log.Lines);
    }

    [Fact]
    public void Clients_beyond_the_lines_of_one_minute_are_logged_in_the_next()
    {
        const int ClientsCount = 3 * Refusals.LinesPerMinuteMax;
        for (var i = 0; i < 4 * ClientsCount; i++)
        {
            Add(i / ClientsCount * MinuteMs, clientId: $"id-{i % ClientsCount}");
        }

        Assert.Equal((ClientsCount, ClientsCount), (_log.Lines.Count, _log.Lines.Distinct().Count()));
    }

    [Fact]
    public void Counts_cover_the_last_hour_and_health_the_last_five_minutes()
    {
        for (var minute = 0; minute < 180; minute++)
        {
            Add(minute * MinuteMs);
        }

        Assert.Equal(60, Assert.Single(_refusals.Since(120 * MinuteMs)).Count);
        Assert.Empty(_refusals.Since(180 * MinuteMs));
        Assert.Equal(180 / 5, _log.Lines.Count);
        Assert.Equal(
            "broker 1 has refused writes of 1 client in the last 5 minutes, with MESSAGE_TOO_LARGE",
            Assert.Single(_refusals.Check(1, 183 * MinuteMs)).Reason);
        Assert.Empty(_refusals.Check(1, 185 * MinuteMs));

        Add(600 * MinuteMs);
        Assert.Equal(1, Assert.Single(_refusals.Since(540 * MinuteMs)).Count);
    }

    [Fact]
    public void Only_lost_writes_are_logged_and_names_stay_text()
    {
        Add(0, effect: ErrorEffect.Routine);
        Add(0, effect: ErrorEffect.Refused);
        Assert.Equal((0, 0, 0L), (_log.Lines.Count, _refusals.Check(1, 0).Count, _refusals.LostWritesCount));

        Add(0, clientId: "a\n\u001b[2J");
        Assert.Contains("User:app, client 'a??[2J' at host, to topic 't'", Assert.Single(_log.Lines));
    }

    private void Add(
        long nowMs,
        string user = "User:app",
        string clientId = "noisy",
        string host = "host",
        string topic = "t",
        long count = 1,
        ErrorEffect effect = ErrorEffect.LostWrite) => _refusals.Add(
        new(new(user, clientId, host), "Produce", topic, new("MESSAGE_TOO_LARGE", effect)), "Too large.", count, nowMs);
}
