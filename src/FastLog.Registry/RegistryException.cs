using FastLog.Schemas;

namespace FastLog.Registry;

/// <summary>Confluent's error codes. The first three digits are the HTTP status.</summary>
internal enum RegistryError
{
    BadRequest = 400,
    NoSuchRoute = 404,
    MethodNotAllowed = 405,
    NotAcceptable = 406,
    UnsupportedMediaType = 415,
    InvalidRequest = 422,
    Internal = 500,
    Unauthenticated = 40101,
    Forbidden = 40301,
    SubjectNotFound = 40401,
    VersionNotFound = 40402,
    SchemaNotFound = 40403,
    SubjectSoftDeleted = 40404,
    SubjectNotSoftDeleted = 40405,
    VersionSoftDeleted = 40406,
    VersionNotSoftDeleted = 40407,
    SubjectConfigNotFound = 40408,
    SubjectModeNotFound = 40409,
    Incompatible = 40901,
    InvalidSchema = 42201,
    InvalidVersion = 42202,
    InvalidLevel = 42203,
    InvalidMode = 42204,
    NotPermitted = 42205,
    StillReferenced = 42206,
    IdMismatch = 42207,
    InvalidSubject = 42208,
    TooLarge = 42209,
    InvalidRuleSet = 42210,
    StoreFailed = 50001,
    Timeout = 50002,
    NoLeader = 50004,
}

/// <summary>A request that the registry refuses.</summary>
internal sealed class RegistryException(RegistryError error, string message) : Exception(message)
{
    public RegistryError Error => error;

    public int Status => (int)error < 1000 ? (int)error : (int)error / 100;

    /// <summary>The refusal that a route's exception stands for; null if it is a fault of the registry.</summary>
    public static RegistryException? Of(Exception failure) => failure switch
    {
        SchemaTooLargeException => new(RegistryError.TooLarge, failure.Message),
        SchemaException => new(RegistryError.InvalidSchema, $"Invalid schema: {failure.Message}"),
        _ => failure as RegistryException,
    };

    public static RegistryException NoSubject(string subject) =>
        new(RegistryError.SubjectNotFound, $"Subject '{subject}' not found.");

    public static RegistryException NoVersion(int version) =>
        new(RegistryError.VersionNotFound, $"Version {version} not found.");

    public static RegistryException NoSchema() => new(RegistryError.SchemaNotFound, "Schema not found");
}
