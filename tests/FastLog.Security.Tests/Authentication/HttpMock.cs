using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace FastLog.Security.Tests.Authentication;

/// <summary>An HTTP server on loopback that gives one answer to everybody, and keeps what it was asked.</summary>
internal sealed class HttpMock : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly X509Certificate2? _certificate;
    private readonly Task _serving;

    public HttpMock(string answer, string status = "200 OK", X509Certificate2? certificate = null)
    {
        _certificate = certificate;
        _listener.Start();
        _serving = ServeAsync(
            $"HTTP/1.1 {status}\r\nContent-Length: {answer.Length}\r\nConnection: close\r\n\r\n{answer}");
    }

    public Uri Url => new($"{(_certificate is null ? "http" : "https")}://{_listener.LocalEndpoint}/here");

    /// <summary>The requests so far, heads and bodies.</summary>
    public List<string> Requests { get; } = [];

    public async ValueTask DisposeAsync()
    {
        _listener.Stop();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ServeAsync(string answer)
    {
        while (true)
        {
            using var client = await _listener.AcceptTcpClientAsync();
            try
            {
                await AnswerAsync(await SecureAsync(client.GetStream()), answer);
            }
            catch (Exception e) when (e is IOException or AuthenticationException)
            {
                // The client has refused the certificate.
            }
        }
    }

    private async Task<Stream> SecureAsync(Stream stream)
    {
        if (_certificate is null)
        {
            return stream;
        }

        var secured = new SslStream(stream);
        await secured.AuthenticateAsServerAsync(_certificate);
        return secured;
    }

    private async Task AnswerAsync(Stream stream, string answer)
    {
        var text = "";
        var buffer = new byte[4096];
        // The body follows the head, and each test's is short.
        while (!IsWhole(text))
        {
            text += Encoding.UTF8.GetString(buffer, 0, await stream.ReadAtLeastAsync(buffer, 1));
        }

        lock (Requests)
        {
            Requests.Add(text);
        }

        await stream.WriteAsync(Encoding.UTF8.GetBytes(answer));
    }

    private static bool IsWhole(string text)
    {
        const string length = "Content-Length: ";
        var headEnd = text.IndexOf("\r\n\r\n", StringComparison.Ordinal);
        var at = text.IndexOf(length, StringComparison.OrdinalIgnoreCase);
        var bodyLength = at < 0 || headEnd < 0 ? 0 : int.Parse(text[(at + length.Length)..].Split('\r')[0], null);
        return headEnd >= 0 && text.Length >= headEnd + 4 + bodyLength;
    }
}
