namespace FastLog.Schemas.Rest;

/// <summary>A registry refused a request, or could not be reached.</summary>
/// <param name="status">The HTTP status, or 0.</param>
/// <param name="errorCode">The registry's error code, or the status.</param>
/// <param name="message">The cause.</param>
/// <param name="inner">What the connection threw, if anything.</param>
public sealed class SchemaRegistryException(int status, int errorCode, string message, Exception? inner = null)
    : Exception(message, inner)
{
    /// <summary>The <see cref="ErrorCode"/> for an id or a text that the registry does not know.</summary>
    public const int SchemaNotFound = 40403;

    /// <summary>The <see cref="ErrorCode"/> for a subject that the registry does not know.</summary>
    public const int SubjectNotFound = 40401;

    /// <summary>The HTTP status, or 0 if no node answered.</summary>
    public int Status => status;

    /// <summary>The registry's error code, such as 40401, or the status if it gave none.</summary>
    public int ErrorCode => errorCode;
}
