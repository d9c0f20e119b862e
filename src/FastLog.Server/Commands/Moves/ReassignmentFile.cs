using FastLog.Client;
using FastLog.Operations.Moves;
using FastLog.Operations.Zones;

namespace FastLog.Server.Commands.Moves;

/// <summary>The JSON file of <c>kafka-reassign-partitions.sh</c>, and the moves that it asks for.</summary>
internal sealed class ReassignmentFile
{
    private const string AnyDirectory = "any";

    private readonly Dictionary<TopicAndPartition, int[]> _replicas = [];
    private readonly List<WantedDirectory> _directories = [];

    /// <summary>The topics, each with the partitions that the file names.</summary>
    public IEnumerable<(string Topic, IReadOnlyList<int> Partitions)> Topics => _replicas.Keys
        .GroupBy(key => key.Topic, key => key.Partition).Select(topic => (topic.Key, (IReadOnlyList<int>)[.. topic]));

    /// <summary>The replicas for which the file names a log directory.</summary>
    public IReadOnlyList<WantedDirectory> Directories => _directories;

    /// <exception cref="FormatException">The text is not such a file.</exception>
    public static ReassignmentFile Parse(string text)
    {
        var file = new ReassignmentFile();
        ReassignmentJson.Read(text).ForEach(file.Add);
        return file;
    }

    /// <summary>Refuses the whole file if it names an unknown broker, as Kafka's tool does.</summary>
    public void CheckBrokers(IReadOnlyList<int> registered)
    {
        if (_replicas.Values.SelectMany(ids => ids).Except(registered).ToList() is [var unknown, ..])
        {
            throw new InvalidDataException(
                $"the reassignment file names broker {unknown}, but there are only {string.Join(", ", registered)}");
        }
    }

    /// <summary>Puts the replicas in the order that their topics prefer.</summary>
    public void Arrange(
        PreferredReplicas preferred, IEnumerable<(TopicAndPartition Partition, PartitionMetadata Metadata)> partitions)
    {
        foreach (var (partition, metadata) in partitions)
        {
            _replicas[partition] = preferred.Arrange(partition.Topic, metadata.Replicas, _replicas[partition]);
        }
    }

    /// <summary>The partitions that are not yet where the file wants them.</summary>
    /// <param name="partitions">Those of <see cref="Topics"/>.</param>
    /// <param name="ongoing">The moves in progress.</param>
    /// <param name="unmet">Those of <see cref="Directories"/> that do not hold their replica yet.</param>
    public Reassignment Plan(
        IEnumerable<(TopicAndPartition Partition, PartitionMetadata Metadata)> partitions,
        IEnumerable<PartitionReassignment> ongoing,
        IEnumerable<WantedDirectory> unmet)
    {
        var unsettled = ongoing.ToDictionary(
            move => move.Partition,
            move => move.AddingReplicas.Count > 0 ? move.AddingReplicas : move.RemovingReplicas);
        var misplaced = unmet.Select(directory => directory.Partition).ToHashSet();
        List<PartitionMove> moves = [];
        foreach (var (partition, metadata) in partitions)
        {
            // The metadata also lists replicas that a move is still adding or removing, so a match is not enough.
            var wanted = _replicas[partition];
            var present = metadata.Replicas.SequenceEqual(wanted)
                ? [.. wanted.Except(unsettled.GetValueOrDefault(partition, []))]
                : metadata.Replicas;
            if (!present.SequenceEqual(wanted) || misplaced.Contains(partition))
            {
                moves.Add(new(partition.Topic, partition.Partition, present, wanted, null));
            }
        }

        return new(false, moves);
    }

    private void Add(ReassignmentJson.Entry entry)
    {
        var (partition, replicas, logDirs) = entry;
        if (!_replicas.TryAdd(partition, replicas))
        {
            throw ReassignmentJson.Refusal($"names {partition} twice");
        }

        if (replicas.Distinct().Count() < replicas.Length)
        {
            throw ReassignmentJson.Refusal($"names a broker twice for {partition}");
        }

        if (logDirs is not null && logDirs.Length != replicas.Length)
        {
            throw ReassignmentJson.Refusal(
                $"needs a path or \"{AnyDirectory}\" in log_dirs for each replica of {partition}");
        }

        _directories.AddRange(replicas
            .Zip(logDirs ?? [], (broker, path) => new WantedDirectory(partition, broker, path))
            .Where(directory => directory.Path != AnyDirectory));
    }
}

/// <summary>The log directory in which a broker is to keep its replica of a partition.</summary>
internal sealed record WantedDirectory(TopicAndPartition Partition, int Broker, string Path);
