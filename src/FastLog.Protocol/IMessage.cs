namespace FastLog.Protocol;

/// <summary>A group of fields that encodes itself: a message, or a struct inside of one.</summary>
public interface IMessageStruct
{
    /// <summary>
    /// Replaces all fields by what <paramref name="reader"/> holds. Byte fields and records refer to the input and are
    /// valid only as long as it is. Throws <see cref="ProtocolException"/> when the input is malformed.
    /// </summary>
    void Decode(ref MessageReader reader, short version);

    /// <summary>
    /// Writes all fields that <paramref name="version"/> has. Throws <see cref="ProtocolException"/> when a field is set
    /// that the version lacks and that may not be dropped, or is null where null is not allowed.
    /// </summary>
    void Encode(ref MessageWriter writer, short version);

    /// <summary>Sets all fields to their defaults; lists keep their memory for the next use.</summary>
    void Reset();
}

/// <summary>A message that stands on its own.</summary>
public interface IMessage : IMessageStruct
{
    /// <summary>The versions there are.</summary>
    MessageVersions Versions { get; }
}

/// <summary>A request of some API.</summary>
public interface IRequest : IMessage
{
    /// <summary>The API.</summary>
    ApiKey ApiKey { get; }

    /// <summary>How long the sender waits for the answer. Where the API has no field for it, this is what clients wait
    /// by default (<c>request.timeout.ms</c>).</summary>
    int TimeoutMs => 30_000;

    /// <summary>The answer when the request fails as a whole: the error stands at the top of the response, or with
    /// each topic, partition or resource that the request names.</summary>
    /// <param name="error">The error.</param>
    /// <param name="version">The version of the request.</param>
    IResponse ErrorResponse(ErrorCode error, short version);
}

/// <summary>A request that is answered by a <typeparamref name="TResponse"/>.</summary>
/// <typeparam name="TResponse">The response of the same API.</typeparam>
public interface IRequest<TResponse> : IRequest
    where TResponse : IResponse, new()
{
    /// <inheritdoc cref="IRequest.ErrorResponse"/>
    new TResponse ErrorResponse(ErrorCode error, short version);
}

/// <summary>A response of some API.</summary>
public interface IResponse : IMessage
{
    /// <summary>The API.</summary>
    ApiKey ApiKey { get; }

    /// <summary>How long the client is to ask nothing more, since it did too much; 0 for most, and where the API has no
    /// place for it.</summary>
    int ThrottleTimeMs
    {
        get => 0;
        set { }
    }

    /// <summary>Gives every error in the response, each partition, topic or resource that failed; nothing when all is well.</summary>
    /// <returns>Whether there was any.</returns>
    bool CollectErrors(IErrorCollector errors);
}

/// <summary>An answer, or a part of one, that can still become an error after it was filled in.</summary>
public interface IFailable
{
    /// <summary>Sets the error and drops the results. What names the subject stays, and so do the errors of parts that
    /// had failed already.</summary>
    void Fail(ErrorCode error);
}

/// <summary>Takes the errors of a response.</summary>
public interface IErrorCollector
{
    /// <summary>One more error, never <see cref="ErrorCode.None"/>.</summary>
    void Add(ErrorCode error);

    /// <summary>The same with what the response says beside the error.</summary>
    void Add(ErrorCode error, in ErrorPlace place, string? message) => Add(error);
}

/// <summary>The topic and partition that an error in a response concerns.</summary>
/// <param name="Topic">Null or empty if the response names none.</param>
/// <param name="TopicId">Empty if the response has none.</param>
/// <param name="Partition">Null if the error is not that of one partition.</param>
public readonly record struct ErrorPlace(string? Topic, Guid TopicId, int? Partition);

/// <summary>A record of the metadata log.</summary>
public interface IMetadataRecord : IMessage
{
    /// <summary>What the record is; its number is the key in the record's framing.</summary>
    MetadataRecordType RecordType { get; }
}
