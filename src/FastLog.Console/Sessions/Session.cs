using System.Security.Cryptography;
using FastLog.Client;
using FastLog.WebConsole.Api;
using FastLog.WebConsole.Views;
using Microsoft.AspNetCore.Http;

namespace FastLog.WebConsole.Sessions;

/// <summary>
/// One login: its connections and all that was read through them. Sessions share nothing, so nobody sees what another
/// user's ACLs allow. Where nobody logs in, all browsers have the same session.
/// </summary>
internal sealed class Session(string? user, ConsumerOptions options)
    : IAsyncDisposable, IBindableFromHttpContext<Session>
{
    private readonly Cached<ClusterView> _cluster = new(view => view.PartitionsCount);
    private readonly Cached<IReadOnlyList<GroupListing>> _groups = new(groups => groups.Count);

    // A client remembers the topics that it has listed, which would slow down every later request of Admin.
    private readonly AdminClient _listing = new(options);
    private readonly CancellationTokenSource _ended = new();

    public string? User => user;

    public ConsumerOptions Options => options;

    public string Token { get; } = NewSecret();

    public AdminClient Admin { get; } = new(options);

    public LagHistory Lags { get; } = new();

    public BackgroundMove Move { get; } = new(options);

    public CancellationToken Ended => _ended.Token;

    public long UsedAt { get; set; }

    public static string NewSecret() => RandomNumberGenerator.GetHexString(48, lowercase: true);

    public static ValueTask<Session?> BindAsync(HttpContext context, System.Reflection.ParameterInfo parameter) =>
        new(context.Features.Get<Session>() ?? throw ApiException.NoLogin());

    public Task<ClusterView> ClusterAsync() => _cluster.GetAsync(() => ClusterView.ReadAsync(_listing, Ended));

    public Task<IReadOnlyList<GroupListing>> GroupsAsync() =>
        _groups.GetAsync(() => Admin.ListGroupsAsync(cancellationToken: Ended));

    /// <summary>Has the lists read again, since the user has changed something.</summary>
    public void Expire()
    {
        _cluster.Expire();
        _groups.Expire();
    }

    public async ValueTask DisposeAsync()
    {
        await _ended.CancelAsync();
        await Admin.DisposeAsync();
        await _listing.DisposeAsync();
    }
}
