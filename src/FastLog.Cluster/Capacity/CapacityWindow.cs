using FastLog.Storage;
using FastLog.Storage.Directories;

namespace FastLog.Cluster.Capacity;

/// <summary>Turns the counters of two samples into rates per second.</summary>
public sealed record CapacityWindow(NodeSample Before, NodeSample After)
{
    public double Seconds => After.AtSeconds - Before.AtSeconds;

    public IEnumerable<(string Name, Work Work)> Topics =>
        from topic in After.Directories.Keys.SelectMany(AppendedTo).Concat(RatesOf(Before.Fetched, After.Fetched))
        group topic.Work by topic.Name into same
        select (same.Key, Work.Sum(same));

    /// <summary>The clients that are still connected at the window's end.</summary>
    public IEnumerable<(string Name, Work Work)> Clients =>
        from connection in Connections
        group connection.Work by connection.Client into same
        select (same.Key.ToString(), Work.Sum(same));

    /// <summary>The open connections that did anything.</summary>
    public IEnumerable<(ClientName Client, Work Work)> Connections =>
        from open in After.Connections
        let rates = open.Value.Work.Since(Before.Connections.GetValueOrDefault(open.Key).Work, Seconds)
        where rates != default
        select (open.Value.Client, rates);

    public double Rate(double before, double after) => Math.Max(0, after - before) / Seconds;

    public double Rate(string directory, Func<DirectoryLoad, double> read) =>
        Rate(read(EarlierOf(directory).Load), read(After.Directories[directory].Load));

    /// <summary>One entry for each partition, under the name of its topic.</summary>
    public IEnumerable<(string Name, Work Work)> AppendedTo(string directory) =>
        RatesOf(EarlierOf(directory).Appended, After.Directories[directory].Appended);

    private DirectorySample EarlierOf(string directory) =>
        Before.Directories.GetValueOrDefault(directory, After.Directories[directory]);

    // A partition that moves away takes its totals along. In a sum for the topic that would hide the others' traffic.
    private IEnumerable<(string Name, Work Work)> RatesOf(
        Dictionary<TopicPartition, Work> before, Dictionary<TopicPartition, Work> after) =>
        after.Select(one => (one.Key.Topic, one.Value.Since(before.GetValueOrDefault(one.Key), Seconds)));
}
