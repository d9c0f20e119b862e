using System.Diagnostics.CodeAnalysis;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Schemas;
using FastLog.Schemas.Rest;
using Microsoft.AspNetCore.Http;

namespace FastLog.WebConsole.Api;

/// <summary>Why a request failed. 'code' is Kafka's name of the error where a broker refused it, and PREVIEW_CHANGED
/// where the cluster no longer matches the preview that was confirmed.</summary>
internal sealed record ApiError(string Message, string? Code = null);

/// <summary>A request that the console refuses.</summary>
internal sealed class ApiException(int status, string message, string? code = null) : Exception(message)
{
    private const string PreviewCode = "PREVIEW_CHANGED";

    public int Status => status;

    public string? Code => code;

    /// <param name="difference">What is no longer as it was shown, as a sentence.</param>
    public static ApiException PreviewChanged(string difference) =>
        new(StatusCodes.Status409Conflict, difference, PreviewCode);

    /// <summary>Refuses a change that names another preview than the one that it would get now. A script that names
    /// none is not checked.</summary>
    public static async Task RequirePreviewAsync(string? named, Func<Task<string>> readAsync, string difference)
    {
        try
        {
            if (named is not null && named != await readAsync())
            {
                throw PreviewChanged(difference);
            }
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.UnknownTopicOrPartition)
        {
            throw PreviewChanged("A topic or a partition of the preview no longer exists.");
        }
    }

    public static ApiException NoLogin() => new(StatusCodes.Status401Unauthorized, "Log in first.");

    public static void Require([DoesNotReturnIf(false)] bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new ApiException(StatusCodes.Status400BadRequest, otherwise);
        }
    }

    /// <summary>The answer to a request that ended with an exception.</summary>
    public static (int Status, ApiError Error) Describe(Exception failure) => failure switch
    {
        ApiException { Code: PreviewCode } e => (e.Status, new($"{e.Message} Nothing was changed.", e.Code)),
        ApiException e => (e.Status, new(e.Message, e.Code)),
        KafkaException e => (StatusOf(e.ErrorCode), new(e.Message, e.ErrorCode.Name())),
        SchemaRegistryException e => (StatusOf(e), new(e.Message)),
        BadHttpRequestException e => (e.StatusCode, new(BindingFaults.Explain(e))),
        FormatException or InvalidDataException or ArgumentException or ProtocolException or SchemaException =>
            (StatusCodes.Status400BadRequest, new(failure.Message)),
        _ => (StatusCodes.Status500InternalServerError, new("The console failed. The broker's log says why.")),
    };

    // A 401 would tell the page that its own session has ended.
    private static int StatusOf(SchemaRegistryException refusal) => refusal.Status switch
    {
        StatusCodes.Status401Unauthorized => StatusCodes.Status403Forbidden,
        >= StatusCodes.Status400BadRequest and < StatusCodes.Status500InternalServerError => refusal.Status,
        _ => StatusCodes.Status503ServiceUnavailable,
    };

    private static int StatusOf(ErrorCode error) => error switch
    {
        ErrorCode.SaslAuthenticationFailed => StatusCodes.Status401Unauthorized,
        ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed
            or ErrorCode.TransactionalIdAuthorizationFailed => StatusCodes.Status403Forbidden,
        ErrorCode.UnknownTopicOrPartition or ErrorCode.GroupIdNotFound or ErrorCode.ResourceNotFound =>
            StatusCodes.Status404NotFound,
        ErrorCode.TopicAlreadyExists or ErrorCode.NonEmptyGroup => StatusCodes.Status409Conflict,
        _ => error.IsRetriable() ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status400BadRequest,
    };
}
