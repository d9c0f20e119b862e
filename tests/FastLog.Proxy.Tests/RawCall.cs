using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;

namespace FastLog.Proxy.Tests;

/// <summary>A request whose body is sent piece by piece while its answer is read, which HttpClient cannot do.</summary>
internal sealed class RawCall : IDisposable
{
    private readonly TcpClient _socket;
    private readonly StreamReader _answer;

    public RawCall(Caller caller, string path, string framing = "Transfer-Encoding: chunked")
    {
        _socket = new(caller.Url.Host, caller.Url.Port) { NoDelay = true };
        _answer = new(_socket.GetStream());
        _socket.Client.Send(Encoding.UTF8.GetBytes(
            $"POST /{path} HTTP/1.1\r\nHost: {caller.Url.Authority}\r\nAuthorization: {caller.Login}\r\n"
            + $"Content-Type: application/json\r\n{framing}\r\n\r\n"));
    }

    public Task SendAsync(string text) => _socket.GetStream().WriteAsync(Encoding.UTF8.GetBytes(text)).AsTask();

    public Task SendChunkAsync(string text) => SendAsync($"{Encoding.UTF8.GetByteCount(text):x}\r\n{text}\r\n");

    /// <summary>The next report, past the head of the answer and the lengths of its chunks.</summary>
    public async Task<JsonNode> ReadReportAsync()
    {
        while (true)
        {
            if (await _answer.ReadLineAsync(Wait.Timeout()) is var line && line!.StartsWith('{'))
            {
                return JsonNode.Parse(line)!;
            }
        }
    }

    public void Dispose()
    {
        _answer.Dispose();
        _socket.Dispose();
    }
}
