using System.Net;
using System.Text.Json.Nodes;

namespace FastLog.Iceberg.Catalogs;

/// <summary>What came back from a REST catalog or from its token service.</summary>
/// <param name="Status">Null when no complete answer came.</param>
/// <param name="Body">Null unless it is a JSON object. It lacks a table's history.</param>
/// <param name="Problem">One line for the user in case the request has failed. It holds no credentials.</param>
public sealed record RestAnswer(HttpStatusCode? Status, JsonObject? Body, string Problem)
{
    private const int MessageLengthMax = 400;
    private const HttpStatusCode LoginExpired = (HttpStatusCode)419;

    // AWS also answers 400 when it throttles, refuses a login or is busy. Only the error's type tells these apart.
    private static readonly string[] PassingErrors =
    [
        "Throttl", "TooManyRequests", "RequestLimit", "Timeout", "Concurrent", "Internal", "Auth", "Denied",
        "Forbidden", "Token", "Expired", "Signature", "UnrecognizedClient",
    ];

    public bool IsSuccess => Status is >= HttpStatusCode.OK and < HttpStatusCode.MultipleChoices;

    public bool IsLoginRefused => Status is HttpStatusCode.Unauthorized or LoginExpired;

    /// <summary>Whether the request has failed, and the server may have carried it out nevertheless.</summary>
    public bool IsInconclusive =>
        Status is null or HttpStatusCode.RequestTimeout or >= HttpStatusCode.InternalServerError;

    /// <summary>Whether the catalog objects to the request's content. An answer without JSON is a proxy's.</summary>
    public bool IsContentRefused =>
        Status is HttpStatusCode.BadRequest or HttpStatusCode.UnprocessableEntity && Body is not null
        && !PassingErrors.Any(word => ErrorTypes.Contains(word, StringComparison.OrdinalIgnoreCase));

    public long SizeBytes { get; private init; }

    private string? AwsErrorType { get; init; }

    private string ErrorTypes => $"{Text("error", "type")} {Text("__type")} {AwsErrorType}";

    /// <summary>Keeps a table's current snapshot, and those for which <paramref name="isWanted"/> holds.</summary>
    public static async Task<RestAnswer> ReceiveAsync(
        HttpClient http, HttpRequestMessage request, Func<SnapshotLink, bool>? isWanted, CancellationToken cancellation)
    {
        var server = request.RequestUri!.Authority;
        try
        {
            using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);

            // The client's timeout ends with the headers. A long history may take longer, as long as it keeps coming.
            using var stall = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            stall.CancelAfter(http.Timeout);
            var stream = await response.Content.ReadAsStreamAsync(stall.Token);
            var (body, sizeBytes) =
                await AnswerBody.ReadAsync(stream, isWanted, () => stall.CancelAfter(http.Timeout), stall.Token);
            var message = MessageOf(body, request.Headers.Authorization?.Parameter);
            return new(response.StatusCode, body, $"{server} answered {(int)response.StatusCode}{message}")
            {
                SizeBytes = sizeBytes,
                AwsErrorType = response.Headers.TryGetValues("x-amzn-ErrorType", out var types)
                    ? types.First().Split(':')[0]
                    : null,
            };
        }
        catch (Exception e) when (e is HttpRequestException or IOException or InvalidDataException)
        {
            // The message about a tunnel names the proxy with its password.
            var reason = e is HttpRequestException { HttpRequestError: HttpRequestError.ProxyTunnelError }
                ? "the proxy refused the connection"
                : e.GetBaseException().Message.TrimEnd('.');
            return new(null, null, $"{server} did not answer: {reason}");
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return new(null, null, $"{server} did not answer in time");
        }
    }

    /// <summary>The string or number at a path in the body; null for anything else.</summary>
    public string? Text(params string[] path) => TextAt(Body, path);

    private static string? TextAt(JsonNode? root, params string[] path) =>
        (path.Aggregate(root, (node, name) => (node as JsonObject)?[name]) as JsonValue)?.ToString();

    // Iceberg, OAuth and AWS each have a place for it. After the first line, AWS repeats the signed headers.
    private static string MessageOf(JsonObject? body, string? token)
    {
        var message = TextAt(body, "error", "message") ?? TextAt(body, "error") ?? TextAt(body, "message") ?? "";
        var shown = token is null or "" ? message : message.Replace(token, "[hidden]", StringComparison.Ordinal);
        var line = string.Concat(shown.TakeWhile(c => !char.IsControl(c)).Take(MessageLengthMax)).TrimEnd('.', ' ');
        return line is "" ? "" : $": {line}";
    }
}
