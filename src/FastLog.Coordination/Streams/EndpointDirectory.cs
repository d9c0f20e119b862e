using FastLog.Protocol;
using static FastLog.Protocol.Messages.StreamsGroupHeartbeatResponse;

namespace FastLog.Coordination.Streams;

/// <summary>Which instance has the state of which partitions, for interactive queries. Does not change.</summary>
internal sealed class EndpointDirectory
{
    private readonly StreamsGroupState _state;
    private readonly TopologyLayout _layout;
    private readonly List<EndpointToPartitions> _entries = [];

    public EndpointDirectory(StreamsGroupState state, TopologyLayout layout)
    {
        (_state, _layout) = (state, layout);

        // One entry for all threads of an instance: a client keeps only the last entry of an endpoint.
        foreach (var members in state.Members.Values.GroupBy(member => member.Metadata.Endpoint))
        {
            if (members.Key is var (host, port))
            {
                var tasks = new TaskSet(members.SelectMany(member => member.Current.Assigned.Tasks));
                var entry = new EndpointToPartitions { UserEndpoint = { Host = host, Port = port } };
                Fill(entry.ActivePartitions, tasks, TaskRole.Active);
                Fill(entry.StandbyPartitions, tasks, TaskRole.Standby);
                _entries.Add(entry);
            }
        }

        var hash = Fingerprint.Of(_entries.Select(entry => Convert.ToHexString(VersionPrefixed.ToArray(entry, 0))));
        Epoch = _entries.Count == 0 ? 0 : (int)(hash >>> 33);
    }

    /// <summary>
    /// Stands for the entries; clients only send it back. It is a hash, since a counter would begin anew with the next
    /// coordinator, and a member that has the same number by chance would keep old entries.
    /// </summary>
    public int Epoch { get; }

    /// <summary>Not to be changed: many answers share them.</summary>
    public IReadOnlyList<EndpointToPartitions> Entries => _entries;

    public bool IsOf(StreamsGroupState state, TopologyLayout layout) =>
        state.Members == _state.Members && layout == _layout;

    private void Fill(MessageList<TopicPartition> into, TaskSet tasks, TaskRole role)
    {
        var bySubtopology = tasks.BySubtopology(role).ToDictionary(group => group.Key);
        foreach (var part in _layout.Topology.Subtopologies)
        {
            if (!bySubtopology.TryGetValue(part.SubtopologyId, out var partitions))
            {
                continue;
            }

            foreach (var topic in StreamsTopology.InputsOf(part))
            {
                var entry = into.Add();
                entry.Topic = topic;
                entry.Partitions.AddRange(partitions.Where(partition => partition < _layout.CountOf(topic)));
            }
        }
    }
}
