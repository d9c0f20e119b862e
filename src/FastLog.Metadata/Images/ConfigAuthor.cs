using FastLog.Configs;
using FastLog.Security;

namespace FastLog.Metadata.Images;

/// <summary>
/// Who set a config that makes brokers copy records, such as a dead letter topic. Brokers copy only what that user may
/// read. An author is written as <c>User:shop@10.0.0.7</c>, since ACLs can depend on the address.
/// </summary>
public static class ConfigAuthor
{
    /// <summary>Whether the metadata keeps the author of a config.</summary>
    public static bool IsKeptFor(ConfigResourceType type, string key) => type == ConfigResourceType.Group
        && key is GroupConfig.DeadLetterTopicKey or DeadLetterQueue.TopicKey or DeadLetterQueue.CopyKey;

    /// <summary>The author as it is stored.</summary>
    public static string Of(KafkaPrincipal principal, string host) => $"{principal}@{host}";

    /// <summary>The parts of an author; null if the text is none.</summary>
    public static (KafkaPrincipal Principal, string Host)? Parse(string author) =>
        author.LastIndexOf('@') is >= 0 and var at && KafkaPrincipal.Parse(author[..at]) is { } principal
            ? (principal, author[(at + 1)..])
            : null;
}
