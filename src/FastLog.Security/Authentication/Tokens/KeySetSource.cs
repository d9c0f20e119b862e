using FastLog.Security.Tls;
using Microsoft.Extensions.Logging;

namespace FastLog.Security.Authentication.Tokens;

/// <summary>Where the keys of a token's issuer come from, and how often they are looked at anew.</summary>
public sealed record KeySetOptions
{
    /// <summary>A file or an HTTP address (sasl.oauthbearer.jwks.endpoint.url).</summary>
    public required Uri Url { get; init; }

    /// <summary>Whom to trust there and what to show (the <c>ssl.</c> options in sasl.jaas.config); null for what the
    /// system trusts.</summary>
    public TlsClientOptions? Tls { get; init; }

    /// <summary>Time between two looks (sasl.oauthbearer.jwks.endpoint.refresh.ms).</summary>
    public long RefreshMs { get; init; } = 3_600_000;

    /// <summary>The first wait after one that failed (sasl.oauthbearer.jwks.endpoint.retry.backoff.ms).</summary>
    public long RetryMs { get; init; } = 100;

    /// <summary>The longest, and the least time between two looks that tokens cause
    /// (sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms).</summary>
    public long RetryMsMax { get; init; } = 10_000;

    /// <summary>The address without a password or a query, for messages.</summary>
    public string ShownUrl =>
        Url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped);
}

/// <summary>Has the newest keys of an issuer. When they cannot be had, those from before are believed on.</summary>
public sealed class KeySetSource : IAsyncDisposable
{
    // Logins wait through so many failed fetches in a row. After that the issuer is down, and not just busy.
    private const int FailuresAwaitedMax = 3;

    private static readonly TimeSpan FetchTime = TimeSpan.FromSeconds(10);

    // Longer than the default pause between two fetches, and shorter than the timeouts of requests.
    private static readonly TimeSpan LoginWaitMax = TimeSpan.FromSeconds(12);

    private readonly KeySetOptions _options;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _running;
    private volatile Fetch _next = new(Task.CompletedTask);
    private volatile string _failure = "it has not answered yet";
    private volatile bool _keepsFailing;
    private JsonWebKeySet _current = JsonWebKeySet.Empty;

    /// <summary>Begins to look.</summary>
    public KeySetSource(KeySetOptions options, ILogger logger, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        (_options, _logger, _time) = (options, logger, time);
        FirstAttempt = _next.Ended.Task;
        _running = Task.Run(RunAsync);
    }

    /// <summary>The newest keys; none until the first could be had.</summary>
    public JsonWebKeySet Current => Volatile.Read(ref _current);

    /// <summary>Completes when the first attempt to get the keys has ended, with or without success.</summary>
    public Task FirstAttempt { get; }

    /// <summary>Why there are no keys; null when there are some.</summary>
    public string? Problem =>
        Current.Count > 0 ? null : $"cannot load the issuer's keys from {_options.ShownUrl}: {_failure}";

    /// <summary>Why the keys may be out of date; null unless there are some and fetches keep failing.</summary>
    public string? Staleness => _keepsFailing && Current.Count > 0
        ? $"cannot refresh the issuer's keys from {_options.ShownUrl}: {_failure}"
        : null;

    /// <summary>Somebody saw a key that is not here. The keys are looked at soon, however many say so.</summary>
    public void Refresh() => _next.Wanted.TrySetResult();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _next.Ended.TrySetResult(null);
        _stopping.Dispose();
    }

    /// <summary>Completes when <see cref="Current"/> can judge a token: at once if its key is known, and otherwise
    /// after one more fetch (OpenID Connect Core, 10.1.1). Clients give up when a login is refused, so a token waits
    /// for a fetch that is not yet allowed.</summary>
    public async Task RefreshForAsync(string token)
    {
        if (TokenValidation.HasUnknownKey(token, Current))
        {
            await AwaitAsync(_next).WaitAsync(LoginWaitMax, _time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // A fetch that is under way may bring the key, but it may also have begun before the key was published.
        async Task AwaitAsync(Fetch next)
        {
            await next.Previous.ConfigureAwait(false);
            if (TokenValidation.HasUnknownKey(token, Current))
            {
                next.Wanted.TrySetResult();
                while (await next.Ended.Task.ConfigureAwait(false) is { } retry)
                {
                    next = retry;
                }
            }
        }
    }

    private async Task RunAsync()
    {
        var failures = 0;
        while (!_stopping.IsCancellationRequested)
        {
            var fetch = _next;
            _next = new Fetch(fetch.Ended.Task);
            failures = await TryFetchAsync().ConfigureAwait(false) ? 0 : failures + 1;
            _keepsFailing = failures > FailuresAwaitedMax;
            var due = WhenDueAsync(failures, wasWanted: fetch.Wanted.Task.IsCompleted);
            if (failures > 0 && fetch.Wanted.Task.IsCompleted)
            {
                Refresh();
            }

            fetch.Ended.SetResult(failures is > 0 and <= FailuresAwaitedMax ? _next : null);
            await due.ConfigureAwait(false);
        }
    }

    private Task WhenDueAsync(int failures, bool wasWanted)
    {
        if (failures > 0)
        {
            var backoffMs = Math.Min(_options.RetryMsMax, _options.RetryMs * Math.Pow(2, Math.Min(failures, 30)));
            return Task.Delay(TimeOf(backoffMs), _time, _stopping.Token);
        }

        // Anybody can make up a key's name, and must not have the issuer asked all the time.
        var pause = Task.Delay(TimeOf(wasWanted ? _options.RetryMsMax : 0), _time, _stopping.Token);
        return Task.WhenAll(pause, WhenWantedOrOldAsync());

        async Task WhenWantedOrOldAsync() => await _next.Wanted.Task
            .WaitAsync(TimeOf(Math.Max(_options.RefreshMs, _options.RetryMsMax)), _time, _stopping.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        static TimeSpan TimeOf(double ms) => TimeSpan.FromMilliseconds(Math.Clamp(ms, 0, int.MaxValue));
    }

    private async Task<bool> TryFetchAsync()
    {
        try
        {
            var json = await (_options.Url.IsFile ? ReadFileAsync() : AskAsync()).ConfigureAwait(false);
            var keys = JsonWebKeySet.Parse(json);
            if (keys.Count == 0)
            {
                throw new FormatException(
                    "it has no usable key (expected a signing key: RSA with 2048 bits or more, or EC)");
            }

            _keepsFailing = false;
            Volatile.Write(ref _current, keys);
            return true;
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            return false;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _failure = e.Message;
            _logger.LogWarning(
                "sasl.oauthbearer.jwks.endpoint.url: cannot load the keys of {Url}: {Reason}",
                _options.ShownUrl,
                e.Message);
            return false;
        }
    }

    private async Task<byte[]> AskAsync()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, _options.Url);
        return await IssuerEndpoint.AskAsync(request, _options.Tls, FetchTime, _stopping.Token).ConfigureAwait(false);
    }

    private async Task<byte[]> ReadFileAsync()
    {
        var path = _options.Url.LocalPath;
        return new FileInfo(path).Length <= IssuerEndpoint.BytesMax
            ? await File.ReadAllBytesAsync(path, _stopping.Token).ConfigureAwait(false)
            : throw new FormatException($"it has more than {IssuerEndpoint.BytesMax} bytes");
    }

    /// <summary>One attempt to get the keys, which all who want it share.</summary>
    private sealed class Fetch(Task previous)
    {
        public Task Previous => previous;

        // A socket's thread sets this, and must not go on to do the fetch.
        public TaskCompletionSource Wanted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Gives the retry that is worth waiting for, if there is one.</summary>
        public TaskCompletionSource<Fetch?> Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
