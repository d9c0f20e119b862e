using FastLog.Coordination.Streams;
using FastLog.Coordination.Tests.Simulation;
using FastLog.Protocol;
using static FastLog.Coordination.Tests.Streams.StreamsBench;
using static FastLog.Protocol.Messages.StreamsGroupHeartbeatRequest;

namespace FastLog.Coordination.Tests.Streams;

public sealed class TopologyLayoutTests
{
    private static readonly SimulatedTopics Topics = SimulatedTopics.None.With("two", 2).With("five", 5);

    [Fact]
    public void Internal_topics_have_the_partitions_of_the_largest_input_before_them()
    {
        var last = Reading(Part("0", null, "log"), ("second", 0));
        last.StateChangelogTopics[0].TopicConfigs.Add(new() { Key = "cleanup.policy", Value = "compact" });
        last.RepartitionSourceTopics[0].ReplicationFactor = 2;
        Subtopology[] parts =
            [last, Writing(Reading(Part("1", null), ("first", 0)), "second"), Writing(Part("2", "two five"), "first")];

        var missing = Layout(Topics, parts).MissingTopics;

        Assert.Equal(
            [("second", 5, 2, 0), ("log", 5, -1, 1), ("first", 5, -1, 0)],
            missing.Select(topic =>
                (topic.Name, topic.NumPartitions, (int)topic.ReplicationFactor, topic.Configs.Count)));
        Assert.Equal(
            [new("0", 5, true), new("1", 5, false), new SubtopologyTasks("2", 5, false)],
            Layout(Topics.With("first", 5).With("second", 5).With("log", 5), parts).Tasks);
    }

    [Theory]
    [InlineData("two", 0, 0, "a=2 b=2 log=2")]
    [InlineData(null, 0, 0, "a=5 b=5 log=5")]
    [InlineData(null, 0, 3, "a=3 b=3 log=3")]
    [InlineData(null, 4, 3, "Following topics do not have the same number of partitions: [{a=4, b=3}]")]
    [InlineData("two five", 0, 0, "Following topics do not have the same number of partitions: [{five=5, two=2}]")]
    [InlineData("two", 3, 0, "Number of partitions [3] of repartition topic [a] doesn't match")]
    public void The_topics_of_a_join_have_the_same_partitions(string? sources, int ofA, int ofB, string expected)
    {
        var join = Reading(Part("2", sources, "log"), ("a", ofA), ("b", ofB));
        var group = join.CopartitionGroups.Add();
        group.SourceTopics.AddRange(join.SourceTopics.Select((_, index) => (short)index));
        group.RepartitionSourceTopics.AddRange([(short)0, (short)1]);

        var layout = Layout(Topics, Writing(Part("0", "two"), "a"), Writing(Part("1", "five"), "b"), join);

        Assert.StartsWith(
            expected,
            layout.Fault is (StreamsStatus.IncorrectlyPartitionedTopics, var detail)
                ? detail
                : string.Join(' ', layout.MissingTopics.Select(topic => $"{topic.Name}={topic.NumPartitions}")),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Too_many_tasks_are_not_assigned()
    {
        var layout = Layout(Topics.With("wide", TopologyLayout.TasksMax), Part("0", "wide"), Part("1", "two"));

        Assert.Equal(StreamsStatus.IncorrectlyPartitionedTopics, layout.Fault?.Status);
        Assert.Empty(layout.Tasks);
    }

    [Fact]
    public void A_topology_that_cannot_run_on_any_topics_is_invalid()
    {
        var (sized, astray) = (Part("0", "two", "log"), Part("0", "two"));
        sized.StateChangelogTopics[0].Partitions = 2;
        astray.CopartitionGroups.Add().SourceTopics.Add(-1);
        (string Reason, Subtopology[] Parts)[] cases =
        [
            ("Changelog topic log", [sized]),
            ("A copartition group", [astray]),
            ("No source topics", [Part("0", null)]),
            ("Two subtopologies", [Part("0", "two"), Part("0", "five")]),
            ("Repartition topic a", [Reading(Part("0", null), ("a", -1))]),
            ("Failed to compute", [Reading(Part("0", "two"), ("unwritten", 0))]),
            ("Failed to compute", [Writing(Reading(Part("0", null), ("loop", 0)), "loop")]),
        ];

        Assert.All(cases, one =>
            Assert.StartsWith(one.Reason, Topology(one.Parts).WhyInvalid(), StringComparison.Ordinal));

        // Such a topology may come from a log that Kafka wrote.
        Assert.All(cases, one => Assert.StartsWith(
            one.Reason, new TopologyLayout(Topology(one.Parts), Topics).Fault?.Detail, StringComparison.Ordinal));
    }

    [Fact]
    public void The_longest_chain_is_worked_out_against_the_order_of_its_subtopologies()
    {
        const int Last = StreamsTopology.SubtopologiesMax - 1;
        var chain = Enumerable.Range(0, Last)
            .Select(i => Writing(Reading(Part($"{i}", null), ($"r{i + 1}", 0)), $"r{i}"));

        var missing = Layout(Topics, [.. chain, Writing(Part($"{Last}", "five"), $"r{Last}")]).MissingTopics;

        Assert.Equal(Enumerable.Repeat(5, Last), missing.Select(topic => topic.NumPartitions));
    }

    [Fact]
    public void Of_two_writers_the_one_whose_input_is_known_in_an_earlier_round_decides()
    {
        var missing = Layout(
            Topics,
            Writing(Reading(Part("0", null), ("late", 0)), "shared"),
            Writing(Part("1", "two"), "late"),
            Writing(Part("2", "five"), "shared"),
            Reading(Part("3", null), ("shared", 0))).MissingTopics;

        Assert.Equal([("late", 2), ("shared", 5)], missing.Select(topic => (topic.Name, topic.NumPartitions)));
    }

    private static StreamsTopology Topology(Subtopology[] parts) => new(Join("m", "p", parts).Topology!);

    private static TopologyLayout Layout(SimulatedTopics topics, params Subtopology[] parts)
    {
        Assert.Null(Topology(parts).WhyInvalid());
        return new TopologyLayout(Topology(parts), topics);
    }

    private static Subtopology Writing(Subtopology part, string topic)
    {
        part.RepartitionSinkTopics.Add(topic);
        return part;
    }

    private static Subtopology Reading(Subtopology part, params (string Name, int Partitions)[] topics)
    {
        part.RepartitionSourceTopics.AddRange(
            topics.Select(topic => new TopicInfo { Name = topic.Name, Partitions = topic.Partitions }));
        return part;
    }
}
