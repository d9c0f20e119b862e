using FastLog.Protocol;

namespace FastLog.Proxy;

/// <summary>The error codes of Confluent's REST Proxy. The first three digits are the HTTP status.</summary>
internal enum ProxyError
{
    BadRequest = 400,
    NoSuchRoute = 404,
    MethodNotAllowed = 405,
    NotAcceptable = 406,
    TooLarge = 413,
    UnsupportedMediaType = 415,
    InvalidRequest = 422,
    TooManyRequests = 429,
    Internal = 500,
    NotImplemented = 501,
    KafkaBadRequest = 40002,
    Unauthenticated = 40101,
    Forbidden = 40301,
    TopicNotFound = 40401,
    PartitionNotFound = 40402,
    KeySchemaMissing = 42201,
    ValueSchemaMissing = 42202,
    NotOfSchema = 42203,
    InvalidSchema = 42205,
    InvalidPayload = 42206,
    KafkaError = 50002,
    RetriableKafkaError = 50003,
}

/// <summary>Why a request or a record is refused.</summary>
internal sealed class ProxyException(ProxyError error, string message) : Exception(message)
{
    public ProxyError Error => error;

    /// <summary>The broker's error, if it comes from one.</summary>
    public ErrorCode Code { get; private init; }

    public int Status => (int)error < 1000 ? (int)error : (int)error / 100;

    /// <summary>A broker's error. The message begins with Kafka's name for it.</summary>
    public static ProxyException Of(ErrorCode code, string? reason = null) => new(
        code switch
        {
            ErrorCode.TopicAuthorizationFailed => ProxyError.Forbidden,
            ErrorCode.UnknownTopicOrPartition => ProxyError.TopicNotFound,
            ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge => ProxyError.TooLarge,
            ErrorCode.ThrottlingQuotaExceeded => ProxyError.TooManyRequests,
            ErrorCode.InvalidRecord or ErrorCode.InvalidTimestamp or ErrorCode.InvalidTopicException
                or ErrorCode.PolicyViolation or ErrorCode.OffsetOutOfRange => ProxyError.KafkaBadRequest,
            _ => code.IsRetriable() ? ProxyError.RetriableKafkaError : ProxyError.KafkaError,
        },
        $"{code.Name()}: {(string.IsNullOrEmpty(reason) ? code.Message() : reason)}")
    { Code = code };

    public static ProxyException NoPartition(string topic, object partition, int partitionsCount) => new(
        ProxyError.PartitionNotFound,
        $"Partition not found: {topic} has the partitions 0 to {partitionsCount - 1}, and not {partition}.");
}
