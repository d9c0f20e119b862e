using FastLog.Coordination.Consumer;
using FastLog.Coordination.Regexes;
using FastLog.Coordination.Tests.Groups;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Coordination.Tests.Consumer.Heartbeats;

namespace FastLog.Coordination.Tests.Consumer;

/// <summary>Subscriptions by pattern among many topics.</summary>
public sealed class LargeClusterRegexTests
{
    // No two names lead it through the same states, so nothing that a matcher remembers helps.
    private const string Hostile = "(.*[0-4].{0,20}){40}!";

    private static readonly Lazy<StubTopics> Large = new(() => StubTopics.Of(
        Enumerable.Range(0, 50_000).Select(i => $"prod.eu-west-1.tenant-{i:00000}.public.audit_events")));

    private static readonly string[] Words =
        "orders payments refunds invoices shipments returns customers accounts ledger prices".Split(' ');

    private readonly TurnRunner _runner = new();
    private int _askedCount;

    [Theory]
    [InlineData(@".*\.{0}")]
    [InlineData(@".*{0}.*")]
    [InlineData(@"(?i)prod\.[a-z0-9-]+\.tenant-\w+\.public\.{0}")]
    public void A_usual_pattern_sees_a_new_topic_among_50000_at_one_heartbeat(string alternative)
    {
        var regex = string.Join('|', Words.Select(word => alternative.Replace("{0}", word, StringComparison.Ordinal)));
        _runner.Topics = Large.Value.With("prod.eu-west-1.tenant-a.public.orders", 1);
        Assert.Equal(1, _runner.Accept(Regex("m1", regex)).Assigned()!.Count);

        _runner.Topics = _runner.Topics.With("prod.eu-west-2.tenant-b.public.prices", 1);
        _runner.Advance(RegexScans.IntervalMs);

        Assert.Equal(2, _runner.Accept(Steady("m1", 1)).Assigned()!.Count);
        Assert.Empty(_runner.Warnings);
    }

    [Fact]
    public void A_list_of_600_names_is_matched_at_one_heartbeat()
    {
        _runner.Topics = Large.Value;
        var names = Large.Value.All.Where((_, index) => index % 80 == 0).Take(600).Select(topic => topic.Name);

        Assert.Equal(600, _runner.Accept(Regex("m1", string.Join('|', names))).Assigned()!.Count);
    }

    [Fact]
    public void A_hostile_pattern_gets_one_budget_a_second_and_a_warning_and_is_matched_in_the_end()
    {
        _runner.Topics = StubTopics.Of(["new", .. RandomNames(40)]);

        var epoch = Beat(Regex("m1", $"{Hostile}|.*"));

        // The ACLs are asked about each topic that was matched, which shows how far the pass has come.
        var asked = _askedCount;
        Assert.InRange(asked, 1, 40);
        Assert.Contains($"limit of {RegexScans.StepsPerTurnMax} steps", Assert.Single(_runner.Warnings));
        _runner.Advance(RegexScans.PauseMs - 1);
        epoch = Beat(Steady("m1", epoch));
        Assert.Equal(asked, _askedCount);

        for (var beats = 0; !_runner.Group().IsSubscribedTo("new"); beats++)
        {
            Assert.InRange(beats, 0, 41);
            _runner.Advance(RegexScans.PauseMs);
            epoch = Beat(Steady("m1", epoch));
        }

        Assert.Equal(41, _askedCount);
        Assert.Single(_runner.Warnings);
    }

    [Fact]
    public void A_slow_pattern_does_not_hide_topics_from_other_members()
    {
        _runner.Topics = StubTopics.Of(RandomNames(1_000));
        Beat(Regex("slow", Hostile));
        var epoch = Beat(Regex("m2", "orders.*"));
        _runner.Topics = _runner.Topics.With("orders", 1);
        _runner.Advance(RegexScans.PauseMs);

        Beat(Steady("m2", epoch));

        Assert.True(_runner.Group().IsSubscribedTo("orders"));
        Assert.DoesNotContain(Hostile, _runner.Group().State.Regexes.Keys);
    }

    [Fact]
    public void The_steps_for_one_name_are_bounded_by_the_size_of_the_pattern()
    {
        Assert.True(TopicPattern.TryParse(string.Concat(Enumerable.Repeat("(.?){1000}", 19)), out var largest, out _));
        var matcher = largest.NewMatcher();

        Assert.True(matcher.Matches(new string('a', 249)));

        Assert.InRange(matcher.StepsCount, 0, 2 * RegexScans.StepsPerTurnMax);
    }

    [Fact]
    public void Parentheses_and_single_repetitions_add_nothing_that_a_repetition_would_compile_again()
    {
        var nested = new string('(', 200) + "a" + string.Concat(Enumerable.Repeat("){1}", 200));

        Assert.IsType<PatternNode.Characters>(new PatternParser(nested).Parse());
    }

    [Fact]
    public void Members_are_removed_although_the_log_refuses_the_new_matches_of_their_pattern()
    {
        using var bench = new GroupBench();
        var epochs = new[] { "m1", "m2", "m3" }.Select(id => Ask(Regex(id, "t.*")).MemberEpoch).ToList();
        var group = (ConsumerGroup)bench.Shard.Groups.Find("g")!;
        bench.Topics = bench.Topics.With("too-many", 1);
        bench.Time.Advance(RegexScans.IntervalMs);
        bench.RefuseNext(ErrorCode.MessageTooLarge);
        Assert.Equal(ErrorCode.UnknownServerError, Ask(Steady("m1", epochs[0])).ErrorCode);

        // With the matches in its batch, the removal would be too large as well.
        Assert.Equal(ErrorCode.None, Ask(Steady("m2", -1)).ErrorCode);
        Assert.False(group.IsSubscribedTo("too-many"));

        Assert.Equal(ErrorCode.None, Ask(Steady("m3", epochs[2])).ErrorCode);
        Assert.True(group.IsSubscribedTo("too-many"));

        ConsumerGroupHeartbeatResponse Ask(ConsumerGroupHeartbeatRequest request) =>
            bench.Ask<ConsumerGroupHeartbeatResponse>(
                (shard, turn, reply) => shard.ConsumerProtocol.Heartbeat(turn, Origin, request, reply));
    }

    private static IEnumerable<string> RandomNames(int count)
    {
        var random = new Random(1);
        return Enumerable.Range(0, count).Select(_ => random.GetString("0123456789", 249));
    }

    private static ConsumerGroupHeartbeatRequest Regex(string memberId, string regex)
    {
        var request = Joining(memberId);
        request.SubscribedTopicRegex = regex;
        return request;
    }

    private int Beat(ConsumerGroupHeartbeatRequest request)
    {
        var origin = Origin with { MayDescribe = _ => ++_askedCount > 0 };
        var response = _runner.Ask<ConsumerGroupHeartbeatResponse>(
            (turn, reply) => _runner.Protocol.Heartbeat(turn, origin, request, reply));
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        return response.MemberEpoch;
    }
}
