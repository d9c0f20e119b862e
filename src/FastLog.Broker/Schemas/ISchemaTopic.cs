using FastLog.Protocol;

namespace FastLog.Broker.Schemas;

/// <summary>The topic <c>_schemas</c>, wherever its leader is. Each call is one attempt.</summary>
public interface ISchemaTopic
{
    /// <summary>Whether this node knows the topic.</summary>
    bool Exists { get; }

    /// <summary>Reads committed batches from an offset on, and creates the topic if there is none.</summary>
    Task<SchemaTopicAnswer> ReadAsync(long offset);

    /// <summary>
    /// Has the leader append a batch, if its log ends where the caller has read to. That fences every writer who has
    /// missed a record: he gets <see cref="SchemaTopicAnswer.Overtaken"/>, and nothing is appended. After a retriable
    /// error the batch may be in the log or not.
    /// </summary>
    Task<SchemaTopicAnswer> AppendAsync(Guid topicId, long endOffset, ReadOnlyMemory<byte> batch);
}

/// <summary>What the leader of <c>_schemas</c> has said, or why it was not asked.</summary>
/// <param name="Error">None, or what went wrong.</param>
/// <param name="Message">The cause, where the error alone does not name it.</param>
public sealed record SchemaTopicAnswer(ErrorCode Error, string? Message = null)
{
    /// <summary>The log does not end where the writer thought.</summary>
    public const ErrorCode Overtaken = ErrorCode.InvalidUpdateVersion;

    /// <summary>The topic that was read: one that was deleted and made anew has another id.</summary>
    public Guid TopicId { get; init; }

    /// <summary>Changes when a mirror takes the topic over, which may put other records at known offsets.</summary>
    public object? Origin { get; init; }

    /// <summary>Whole batches; none at the end.</summary>
    public ReadOnlyMemory<byte> Batches { get; init; }

    /// <summary>All that was ever acknowledged lies below this offset.</summary>
    public long EndOffset { get; init; }
}
