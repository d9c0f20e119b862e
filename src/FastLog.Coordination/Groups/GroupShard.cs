using System.Collections.Frozen;
using FastLog.Coordination.Consumer;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Share;
using FastLog.Coordination.Streams;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination;

/// <summary>
/// All that one partition of <c>__consumer_offsets</c> says: its groups and their committed offsets, and what decides
/// about them. Knows no clock, lock, thread, log or random source. ConsumerGroupHeartbeat goes to the
/// <see cref="ConsumerProtocol"/> and everything about offsets to the <see cref="OffsetProtocol"/>; the methods here
/// are for requests that more than one kind of group answers.
/// </summary>
public sealed partial class GroupShard : IShard
{
    private readonly GroupContext _context;
    private readonly Func<IGroupTopics> _topics;
    private readonly OffsetTable _offsets = new();
    private readonly UndecidedOffsets _undecided = new();
    private readonly ClassicProtocol _classic;

    /// <summary>An empty shard.</summary>
    /// <param name="options">The configuration.</param>
    /// <param name="topics">Gives the topics as they are now.</param>
    /// <param name="newId">Gives a new id, unlike all others.</param>
    public GroupShard(GroupCoordinatorOptions options, Func<IGroupTopics> topics, Func<Guid> newId)
    {
        _topics = topics;
        _context = new GroupContext(options, new GroupTable(), new DeadlineQueue(), newId);
        _classic = new ClassicProtocol(_context);
        ConsumerProtocol = new ConsumerProtocol(_context, _classic);
        ShareProtocol = new ShareProtocol(_context);
        StreamsProtocol = new StreamsProtocol(_context);
        OffsetProtocol = new OffsetProtocol(_context, _offsets, _undecided);
    }

    /// <summary>The groups.</summary>
    public GroupTable Groups => _context.Groups;

    /// <summary>The committed offsets.</summary>
    public OffsetTable Offsets => _offsets;

    /// <summary>Answers members of consumer groups.</summary>
    public ConsumerProtocol ConsumerProtocol { get; }

    /// <summary>Answers members of share groups.</summary>
    public ShareProtocol ShareProtocol { get; }

    /// <summary>Answers members of streams groups.</summary>
    public StreamsProtocol StreamsProtocol { get; }

    /// <summary>Answers requests about committed offsets, deletes groups, and lets offsets expire.</summary>
    public OffsetProtocol OffsetProtocol { get; }

    /// <inheritdoc/>
    public DeadlineQueue Deadlines => _context.Deadlines;

    /// <inheritdoc/>
    public static void Fail(IFailable response, ErrorCode error) => response.Fail(
        error == ErrorCode.MessageTooLarge && response is (OffsetCommitResponse or TxnOffsetCommitResponse)
            ? ErrorCode.InvalidCommitOffsetSize
            : LogErrors.ForOthers(error));

    /// <summary>The topics as they are now.</summary>
    public object TakeView() => _topics();

    /// <summary>The partitions that a group's members hold and commit offsets for. They need not exist.</summary>
    public IEnumerable<(string Topic, int Index)> ListAssigned(Group group) => group.ListAssigned(_topics());

    /// <summary>The ids of all groups, and those that only have offsets, or will when a transaction is
    /// committed.</summary>
    public IReadOnlyList<string> AllIds() =>
    [
        .. _context.Groups.All.Select(group => group.Id)
            .Union(_offsets.Groups.Keys, StringComparer.Ordinal)
            .Union(_undecided.Groups, StringComparer.Ordinal),
    ];

    /// <inheritdoc/>
    public void OnLoaded(Turn turn, string id)
    {
        _context.Groups.Find(id)?.OnLoaded(turn);

        // Topics may have been deleted while the shard had no coordinator.
        OffsetProtocol.DeleteTopics(turn, id, FrozenSet<string>.Empty);
    }

    /// <inheritdoc/>
    public void OnUnloaded(Turn turn, ErrorCode error)
    {
        foreach (var group in _context.Groups.All)
        {
            group.OnUnloaded(turn, error);
        }
    }

    /// <summary>What is kept here, in the words of a log.</summary>
    public override string ToString() => $"{Groups.All.Count} group(s) and {Offsets.Count} offset(s)";
}
