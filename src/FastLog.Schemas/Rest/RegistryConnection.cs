using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;

namespace FastLog.Schemas.Rest;

/// <summary>Sends a request to the first node of a registry that answers it.</summary>
internal sealed class RegistryConnection : IDisposable
{
    private const string MediaType = "application/vnd.schemaregistry.v1+json";
    private const int AnswerBytesMax = 128 << 20;

    private readonly SchemaRegistryOptions _options;
    private readonly HttpClient _http;
    private volatile int _current;

    public RegistryConnection(SchemaRegistryOptions options)
    {
        if (options.Urls.Count == 0
            || options.Urls.Any(url => !url.IsAbsoluteUri || url.Scheme is not ("http" or "https")))
        {
            throw new ArgumentException("a schema registry's URL must start with http:// or https://");
        }

        _options = options;
        var handler = options.Handler ?? new SocketsHttpHandler
        {
            SslOptions = options.Tls ?? new(),
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            AllowAutoRedirect = false,
        };
        _http = new HttpClient(handler, disposeHandler: options.Handler is null)
        {
            Timeout = options.Timeout,
            MaxResponseContentBufferSize = AnswerBytesMax,
        };
    }

    public void Dispose() => _http.Dispose();

    public async Task<T> SendAsync<T>(
        HttpMethod method, string path, string? body, Func<JsonElement, T> read, CancellationToken cancellationToken)
    {
        var first = _current;
        for (var tried = 0; ; tried++)
        {
            var index = (first + tried) % _options.Urls.Count;
            try
            {
                var answer = await SendAsync(_options.Urls[index], method, path, body, read, cancellationToken)
                    .ConfigureAwait(false);
                _current = index;
                return answer;
            }
            catch (SchemaRegistryException e) when (e.Status is 0 or >= 500 && tried + 1 < _options.Urls.Count)
            {
                // The next node may be well.
            }
        }
    }

    private static T Read<T>(string address, int status, string text, Func<JsonElement, T> read)
    {
        try
        {
            var json = JsonText.Parse(text);
            return status is >= 200 and < 300
                ? read(json)
                : throw new SchemaRegistryException(
                    status,
                    json.Find("error_code")?.GetInt32() ?? status,
                    json.FindText("message") ?? $"the schema registry at {address} answered with status {status}");
        }
        catch (Exception e)
            when (e is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            var cause = status is 401 or 403 ? "refused the login" : "did not answer as a schema registry does";
            throw new SchemaRegistryException(status, status, $"{address} {cause} (HTTP status {status})", e);
        }
    }

    private async Task<T> SendAsync<T>(
        Uri url,
        HttpMethod method,
        string path,
        string? body,
        Func<JsonElement, T> read,
        CancellationToken cancellation)
    {
        // The login is left out, since the address is shown in messages.
        var address = url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)
            .TrimEnd('/');
        using var request = new HttpRequestMessage(method, $"{address}/{path}");
        request.Headers.Accept.ParseAdd($"{MediaType}, application/json");
        request.Headers.Authorization = await LoginAsync(url, cancellation).ConfigureAwait(false);
        request.Content = body is null ? null : new StringContent(body, new MediaTypeHeaderValue(MediaType));
        try
        {
            using var response = await _http.SendAsync(request, cancellation).ConfigureAwait(false);
            var text = await response.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false);
            return Read(address, (int)response.StatusCode, text, read);
        }
        catch (Exception e) when (e is HttpRequestException
            || (e is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            var cause = e is HttpRequestException
                ? e.GetBaseException().Message
                : $"no answer within {_options.Timeout.TotalSeconds} s";
            throw new SchemaRegistryException(0, 0, $"cannot reach the schema registry at {address}: {cause}", e);
        }
    }

    private async ValueTask<AuthenticationHeaderValue?> LoginAsync(Uri url, CancellationToken cancellationToken)
    {
        var token = _options.BearerTokenSource is { } source
            ? await source(cancellationToken).ConfigureAwait(false)
            : _options.BearerToken;
        var user = url.UserInfo == "" ? _options.BasicUserInfo : Uri.UnescapeDataString(url.UserInfo);
        return token is not null ? new("Bearer", token)
            : user is not null ? new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(user)))
            : null;
    }
}
