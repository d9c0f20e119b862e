using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml;
using Amazon.Runtime;
using Amazon.S3;
using FastLog.Configs;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.S3;

/// <summary>
/// Says in one line why a request failed. Of a server's answer it shows only the status and the code, and it keeps no
/// inner exception: servers repeat the access key and the signed URL.
/// </summary>
internal static partial class S3Failure
{
    public const string NoSuchKey = "NoSuchKey";
    public const string NotS3 = $"the server's response is not one of S3's responses. Check {S3Config.EndpointKey}";
    public const string NotEncrypted = $"the server ignores {S3Config.KmsKeyIdKey}, and has not encrypted the object";

    private const int BodyBytesMax = 4096;

    /// <summary>What the SDK would have thrown for an answer.</summary>
    public static async Task<Exception> ReadAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        var bytes = new byte[BodyBytesMax];
        var body = await response.Content.ReadAsStreamAsync(cancellation).ConfigureAwait(false);
        var count = await body.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, cancellation)
            .ConfigureAwait(false);
        return new AmazonS3Exception("The request was refused.")
        {
            StatusCode = response.StatusCode,
            ErrorCode = Code().Match(Encoding.UTF8.GetString(bytes, 0, count)).Groups[1].Value,
        };
    }

    public static IOException Of(string request, Exception failure, bool isRead)
    {
        var message = $"{request} failed: {ReasonOf(failure).ReplaceLineEndings(" ").TrimEnd('.', ' ')}.";
        return failure switch
        {
            AmazonServiceException { ErrorCode: NoSuchKey } =>
                new FileNotFoundException($"{request} failed: there is no such object."),
            UnreadableObjectException or AmazonServiceException
            {
                ErrorCode: "InvalidObjectState" or "InvalidRange" or "KMS.DisabledException" or "KMS.NotFoundException"
                    or "KMS.KMSInvalidStateException",
            } when isRead => new UnreadableObjectException(message),
            AmazonServiceException refusal when IsBusy(refusal.ErrorCode ?? "") => StoreFailure.Busy(message),
            AmazonServiceException { StatusCode: >= HttpStatusCode.MultipleChoices and var status } =>
                StoreFailure.OfStatus((int)status, message),
            IOException known when StoreFailure.IsLasting(known) => StoreFailure.Lasting(message),
            _ => new IOException(message),
        };
    }

    /// <summary>Whether a server that does not know a header may answer so.</summary>
    public static bool MayBeAboutHeader(AmazonServiceException refusal) =>
        (int)refusal.StatusCode is 400 or 501 && !IsWrongChecksum(refusal) && !NamesOtherCause(refusal.ErrorCode ?? "");

    /// <summary>Whether a code asks for a retry, whatever status it comes with.</summary>
    public static bool IsBusy(string code) =>
        code is "RequestTimeout" or "IncompleteBody" or "OperationAborted" or "SlowDown" or "InternalError"
            or "ServiceUnavailable"
        || code.Contains("Throttl", StringComparison.Ordinal);

    private static bool NamesOtherCause(string code) =>
        code is "ExpiredToken" or "InvalidToken" or "TokenRefreshRequired"
        || code.StartsWith("KMS", StringComparison.OrdinalIgnoreCase)
        || IsBusy(code);

    private static bool IsWrongChecksum(AmazonServiceException refusal) =>
        refusal.ErrorCode is "BadDigest" or "XAmzContentChecksumMismatch";

    private static string ReasonOf(Exception failure) => failure switch
    {
        AmazonServiceException { StatusCode: >= HttpStatusCode.MultipleChoices } refusal =>
            $"the server answered {(int)refusal.StatusCode} {refusal.ErrorCode}".TrimEnd() + AdviceFor(refusal),
        HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded } or EndOfStreamException =>
            "the connection closed before the whole answer had come",
        // Its own message names the proxy with its password.
        HttpRequestException { HttpRequestError: HttpRequestError.ProxyTunnelError } tunnel =>
            $"the proxy refused the connection {(int?)tunnel.StatusCode}",
        HttpRequestException { InnerException: SocketException } => failure.Message,
        HttpRequestException { HttpRequestError: HttpRequestError.InvalidResponse } or XmlException => NotS3,
        AuthenticationException => $"TLS could not be set up. {failure.GetBaseException().Message}",
        { InnerException: { } inner } => ReasonOf(inner),
        _ => failure.Message,
    };

    private static string AdviceFor(AmazonServiceException refusal) => refusal.ErrorCode switch
    {
        "NoSuchBucket" => $". Create the bucket, or check {TieringConfig.UrlKey}",
        "InvalidAccessKeyId" => $". Check {S3Config.KeyIdKey}",
        "SignatureDoesNotMatch" => $". Check {S3Config.SecretKey}",
        "AccessDenied" => ". Check what the credentials are allowed to do, and this machine's clock",
        "RequestTimeTooSkewed" => ". Check this machine's clock",
        "PermanentRedirect" or "AuthorizationHeaderMalformed" or "AuthorizationQueryParametersError" =>
            $". Check {S3Config.RegionKey}",
        "InvalidRange" => ". The object is shorter than expected",
        "InvalidObjectState" => ". The object is archived. Restore it, and remove the lifecycle rule",
        { } code when code.StartsWith("KMS", StringComparison.OrdinalIgnoreCase) => $". Check {S3Config.KmsKeyIdKey}",
        _ when IsWrongChecksum(refusal) => $": {ObjectParts.Changed}",
        _ => "",
    };

    [GeneratedRegex("<Code>([A-Za-z0-9.:]{1,64})</Code>")]
    private static partial Regex Code();
}
