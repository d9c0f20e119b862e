using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using FastLog.Security.Properties;

namespace FastLog.Metadata.Images;

/// <summary>One entry of the history: what was changed, by whom, and when. It never holds a secret.</summary>
/// <param name="Kind">One of <see cref="ChangeKinds"/>.</param>
/// <param name="ResourceType">Such as <c>topic</c>, <c>group</c> or <c>user</c>.</param>
/// <param name="Resource">The name of what was changed.</param>
/// <param name="Details">What exactly. A detail about one partition names it before a colon.</param>
public sealed record Change(string Kind, string ResourceType, string Resource, IReadOnlyList<string> Details)
{
    /// <summary>The resource type of topics.</summary>
    public const string TopicType = "topic";

    /// <summary>The resource type of groups.</summary>
    public const string GroupType = "group";

    /// <summary>The second detail of a prefixed ACL. The end of the first one is cut off if a principal is long.
    /// </summary>
    internal const string ByPrefix = "by prefix";

    private const short Version = 0;
    private const int TextCharsMax = 255;
    private const int DetailsMax = 32;
    private const string More = "and more";

    /// <summary>The topic whose offsets a group's entry is about, else empty.</summary>
    public string Topic { get; init; } = "";

    /// <summary>Who made it.</summary>
    public Author Author { get; private init; } = new("", "", "");

    /// <summary>When it was last made, in milliseconds since 1970.</summary>
    public long TimeMs { get; private init; }

    /// <summary>When it was first made.</summary>
    public long FirstTimeMs { get; private init; }

    /// <summary>How often it was made.</summary>
    public long Count { get; private init; } = 1;

    /// <summary>All its texts.</summary>
    public IEnumerable<string> Texts =>
        Details.Concat([Kind, ResourceType, Resource, Topic, Author.User, Author.Address, Author.ClientId]);

    /// <summary>The entry in some bytes; null if they hold none, or one of a later release.</summary>
    /// <exception cref="ProtocolException">The bytes are malformed.</exception>
    public static Change? Decode(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.IsEmpty || VersionPrefixed.ReadVersion(bytes.Span) != Version)
        {
            return null;
        }

        var data = new ChangeData();
        VersionPrefixed.Decode(data, bytes);
        return new(data.Kind, data.ResourceType, data.Resource, [.. data.Details])
        {
            Topic = data.Topic,
            Author = new(data.User, data.Address, data.ClientId),
            TimeMs = data.TimeMs,
            FirstTimeMs = data.FirstTimeMs,
            Count = data.Count,
        };
    }

    /// <summary>The bytes that are stored and sent.</summary>
    public byte[] Encode()
    {
        var data = new ChangeData { Kind = Kind, ResourceType = ResourceType, Resource = Resource, Topic = Topic };
        (data.User, data.Address, data.ClientId) = Author;
        (data.TimeMs, data.FirstTimeMs, data.Count) = (TimeMs, FirstTimeMs, Count);
        data.Details.AddRange(Details);
        return VersionPrefixed.ToArray(data, Version);
    }

    /// <summary>Adds who and when. Clients choose the texts, so they are bounded and lose their control characters.
    /// </summary>
    public Change By(Author author, long timeMs) => this with
    {
        Resource = Plain(Resource),
        Details = Bounded(Details.Select(Plain)),
        Author = new(Plain(author.User), author.Address, Plain(author.ClientId)),
        TimeMs = timeMs,
        FirstTimeMs = timeMs,
    };

    /// <summary>Whether it is about an ACL whose prefix or wildcard covers a name.</summary>
    public bool IsOfAclOver(string name) => Kind is ChangeKinds.AclCreated or ChangeKinds.AclDeleted
        && (Details is [_, ByPrefix]
            ? name.StartsWith(Resource, StringComparison.Ordinal)
            : Resource == AclBinding.Wildcard);

    /// <summary>Whether a gap may stand for changes by a user, who is named with or without <c>User:</c>.</summary>
    public bool MayHideChangesBy(string user) =>
        Details.Any(one => one == user || one == $"User:{user}" || one == More);

    /// <summary>The entry as a line of the node's log.</summary>
    public override string ToString() =>
        $"{Kind} {ResourceType} '{Resource}'{(Topic.Length > 0 ? $" on '{Topic}'" : "")} by {Author.User} from "
        + $"'{Author.Address}' with client '{Author.ClientId}'{string.Concat(Details.Select(one => $"; {one}"))}";

    /// <summary>One entry for this one and its repeat, which has the last word on each partition. Earlier resets stay
    /// behind the newest, because whoever has to undo several needs to know where the group was before the first.
    /// </summary>
    internal Change Merge(Change repeat) => this with
    {
        Details = ChangeKinds.IsByPartition(Kind)
            ? Bounded(repeat.Details.Concat(Details)
                .DistinctBy(one => Kind is ChangeKinds.OffsetsReset or ChangeKinds.Gap ? one : one.Split(':')[0])
                .OrderBy(one => one == More))
            : Details,
        TimeMs = Math.Max(TimeMs, repeat.TimeMs),
        FirstTimeMs = Math.Min(FirstTimeMs, repeat.FirstTimeMs),
        Count = Count + repeat.Count,
    };

    /// <summary>What is left of this entry when it is pushed out: its kind as the resource, its user as a detail, its
    /// times and its count. Nothing that clients choose tells gaps apart, so they merge into a few.</summary>
    internal Change ToGap() => this with
    {
        Kind = ChangeKinds.Gap,
        Resource = Kind,
        Topic = Topic.Length > 0 ? AclBinding.Wildcard : "",
        Details = [Author.User],
        Author = Author.OfNode("history"),
    };

    /// <summary>Kafka and earlier releases pass over this record, and over the field that holds the entry.</summary>
    internal NoOpRecord ToRecord() => new() { Change = Encode() };

    private static string Plain(string text) => Quoted.Plain(text, TextCharsMax);

    private static string[] Bounded(IEnumerable<string> details) =>
        [.. details.Take(DetailsMax + 1).Select((one, index) => index < DetailsMax ? one : More)];
}
