using System.Collections.Immutable;
using FastLog.Coordination;

namespace FastLog.Simulation.Offsets;

/// <summary>The topics that offsets are committed for; each can be made anew.</summary>
internal sealed class OffsetTopics(ImmutableList<string> madeAnew) : IGroupTopics
{
    public const int PartitionsCount = 2;

    public static IReadOnlyList<string> Names { get; } = ["t", "u"];

    public static OffsetTopics First { get; } = new([]);

    public long Version => madeAnew.Count;

    IEnumerable<GroupTopic> IGroupTopics.All => Names.Select(name => Find(name)!.Value);

    public GroupTopic? Find(string name) =>
        Names.Contains(name)
            ? new GroupTopic(IdOf(name), name, PartitionsCount, IsInternal: false) : null;

    public GroupTopic? Find(Guid id)
    {
        foreach (var topic in ((IGroupTopics)this).All)
        {
            if (topic.Id == id)
            {
                return topic;
            }
        }

        return null;
    }

    public OffsetTopics MakeAnew(string name) => new(madeAnew.Add(name));

    private Guid IdOf(string name) => new(name[0], (short)madeAnew.Count(other => other == name), 0, new byte[8]);
}
