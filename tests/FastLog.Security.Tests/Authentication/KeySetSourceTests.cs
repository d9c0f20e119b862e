using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json;
using FastLog.Security.Authentication.Tokens;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Security.Tests.Authentication;

public sealed class KeySetSourceTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    private string File => Path.Combine(_scratch.Path, "keys.json");

    public void Dispose() => _scratch.Dispose();

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task New_keys_are_taken_when_a_token_names_one_and_old_ones_stay_when_there_are_none()
    {
        Write("first");
        await using var source = Source(refreshMs: 3_600_000);
        await Wait.UntilAsync(() => source.Current.Knows("first"));

        Write("second");
        source.Refresh();
        await Wait.UntilAsync(() => source.Current.Knows("second"));
        Assert.False(source.Current.Knows("first"));

        await System.IO.File.WriteAllTextAsync(File, "<html>");
        source.Refresh();
        source.Refresh();
        Write("third");
        await Wait.UntilAsync(() => source.Current.Knows("third"));
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Keys_that_come_late_are_found()
    {
        await using var source = Source(refreshMs: 1);
        await source.FirstAttempt;
        Assert.Equal(0, source.Current.Count);

        Write("late");

        await Wait.UntilAsync(() => source.Current.Knows("late"));
    }

    [Fact]
    public async Task Keys_come_over_http_too()
    {
        Write("far");
        await using var issuer = new HttpMock(await System.IO.File.ReadAllTextAsync(File));
        await using var source = Source(refreshMs: 3_600_000, issuer.Url);

        await source.FirstAttempt;

        Assert.True(source.Current.Knows("far"));
    }

    private KeySetSource Source(long refreshMs, Uri? url = null) => new(
        new KeySetOptions { Url = url ?? new Uri(File), RefreshMs = refreshMs, RetryMs = 1, RetryMsMax = 5 },
        NullLogger.Instance,
        TimeProvider.System);

    private void Write(string id)
    {
        using var key = RSA.Create(2048);
        var parameters = key.ExportParameters(includePrivateParameters: false);
        var set = new
        {
            keys = new[]
            {
                new
                {
                    kty = "RSA",
                    kid = id,
                    n = Base64Url.EncodeToString(parameters.Modulus),
                    e = Base64Url.EncodeToString(parameters.Exponent),
                },
            },
        };
        // As whoever is careful writes a file that others read.
        System.IO.File.WriteAllText(File + ".new", JsonSerializer.Serialize(set));
        System.IO.File.Move(File + ".new", File, overwrite: true);
    }
}
