using System.Net;
using System.Text;

namespace FastLog.Iceberg.Tests.Catalogs;

/// <summary>Gives prepared answers in order, without a socket, and keeps the requests.</summary>
internal sealed class ScriptedServer : HttpMessageHandler
{
    public const int BrokenConnection = 0;

    private readonly Queue<(int Status, byte[] Body)> _answers = new();

    public List<(string Line, string? Authorization, string Body)> Requests { get; } = [];

    public ScriptedServer Then(int status, string body = "{}")
    {
        _answers.Enqueue((status, Encoding.UTF8.GetBytes(body)));
        return this;
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Requests.Add((
            $"{request.Method} {request.RequestUri!.PathAndQuery}",
            request.Headers.NonValidated.TryGetValues("Authorization", out var login) ? login.ToString() : null,
            request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken)));
        var (status, body) = _answers.Dequeue();
        return status == BrokenConnection
            ? throw new HttpRequestException("The connection was reset.")
            : new HttpResponseMessage((HttpStatusCode)status) { Content = new ByteArrayContent(body) };
    }
}
