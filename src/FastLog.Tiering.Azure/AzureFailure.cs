using System.Net.Sockets;
using System.Security.Authentication;
using System.Text.RegularExpressions;
using System.Xml;
using Azure;
using Azure.Identity;
using FastLog.Configs;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Azure;

/// <summary>
/// Says in one line why a request failed. Of a server's answer it shows only the status and the code, and it keeps no
/// inner exception: Azure repeats signatures, and a proxy may repeat a URL with its SAS.
/// </summary>
internal static partial class AzureFailure
{
    public const string BlobNotFound = "BlobNotFound";
    public const string NotAzure = $"the answer is not one of Azure Blob Storage. Check {AzureConfig.EndpointKey}";

    public static IOException Of(string request, Exception failure, bool isRead, string credentialKey)
    {
        var reason = ReasonOf(failure, credentialKey).ReplaceLineEndings(" ").TrimEnd('.', ' ');
        var message = $"{request} failed: {reason}.";
        return failure switch
        {
            RequestFailedException { ErrorCode: BlobNotFound } =>
                new FileNotFoundException($"{request} failed: there is no such object."),
            UnreadableObjectException
                or RequestFailedException { Status: 416 }
                or RequestFailedException { ErrorCode: "BlobUsesCustomerSpecifiedEncryption" }
                or RequestFailedException { ErrorCode: "BlobArchived" or "BlobBeingRehydrated" } when isRead =>
                new UnreadableObjectException(message),
            RequestFailedException { ErrorCode: "Md5Mismatch" } => StoreFailure.Busy(message),
            RequestFailedException { Status: >= 300 and var status } => StoreFailure.OfStatus(status, message),
            _ => new IOException(message),
        };
    }

    private static string ReasonOf(Exception failure, string credentialKey) => failure switch
    {
        AuthenticationFailedException => $"the identity got no token{LoginCauseOf(failure)}. Check "
            + $"{AzureConfig.ClientIdKey}, and that the identity is assigned to this machine or service account",
        RequestFailedException { Status: >= 300 } refusal =>
            $"the server answered {refusal.Status} {Code().Match(refusal.ErrorCode ?? "").Value}".TrimEnd()
            + AdviceFor(refusal, credentialKey),
        RequestFailedException { Status: > 0 } or XmlException
            or HttpRequestException { HttpRequestError: HttpRequestError.InvalidResponse } => NotAzure,
        HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded } or EndOfStreamException =>
            "the connection closed before the whole answer had come",
        // Its own message names the proxy with its password.
        HttpRequestException { HttpRequestError: HttpRequestError.ProxyTunnelError } tunnel =>
            $"the proxy refused the connection {(int?)tunnel.StatusCode}",
        HttpRequestException { InnerException: SocketException } => failure.Message,
        AuthenticationException => $"TLS could not be set up. {failure.GetBaseException().Message}",
        { InnerException: { } inner } => ReasonOf(inner, credentialKey),
        _ => failure.Message,
    };

    private static string LoginCauseOf(Exception failure) => failure.GetBaseException() switch
    {
        (SocketException or IOException or UnauthorizedAccessException or AuthenticationException) and var local =>
            $" ({local.Message.TrimEnd('.')})",
        _ => LoginCode().Match(failure.ToString()) is { Success: true } code ? $" ({code.Value})" : "",
    };

    private static string AdviceFor(RequestFailedException refusal, string credentialKey) => refusal.ErrorCode switch
    {
        "ContainerNotFound" => $". Create the container, or check {TieringConfig.UrlKey}",
        "AuthenticationFailed" or "InvalidAuthenticationInfo" =>
            $". Check that {credentialKey} is right and still valid, and this machine's clock",
        "AuthorizationFailure" or "AuthorizationSourceIPMismatch" =>
            $". Check {credentialKey}, and the account's network rules",
        "AuthorizationPermissionMismatch" or "AuthorizationResourceTypeMismatch" => credentialKey == AzureConfig.SasKey
            ? ". The SAS must allow read, write, delete and list in the container"
            : ". The identity needs the role Storage Blob Data Contributor",
        "KeyBasedAuthenticationNotPermitted" => $". The account accepts no keys, so use {AzureConfig.IdentityKey}",
        "AccountRequiresHttps" or "InvalidUri" => $". Check {AzureConfig.EndpointKey}",
        "InvalidHeaderValue" => ". The server must know version 2026-02-06 of the API",
        "ServerBusy" or "OperationTimedOut" => ". If this lasts, the account is at its limit of requests or bytes",
        "BlobArchived" => ". The object is archived. Rehydrate it, and remove the lifecycle rule",
        "BlobImmutableDueToPolicy" or "BlobImmutableDueToLegalHold" => ". The container must not be immutable",
        "SnapshotsPresent" => ". Delete the blob's snapshots",
        "Md5Mismatch" => $": {ObjectParts.Changed}",
        _ when refusal.Status == 416 => ". The object is shorter than expected",
        _ => "",
    };

    [GeneratedRegex("^[A-Za-z0-9]{1,64}$")]
    private static partial Regex Code();

    [GeneratedRegex("AADSTS[0-9]{1,10}|Identity not found")]
    private static partial Regex LoginCode();
}
