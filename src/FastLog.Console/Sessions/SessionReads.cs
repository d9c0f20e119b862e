using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Groups;
using FastLog.Operations.Mirrors;
using FastLog.Operations.Presence;
using FastLog.Schemas.Rest;
using FastLog.WebConsole.Api;
using FastLog.WebConsole.Views;

namespace FastLog.WebConsole.Sessions;

/// <summary>The costly part of a session: its connections, and all that was read through them.</summary>
internal sealed class SessionReads(ConsumerOptions options, SchemaRegistryClient? registry) : IAsyncDisposable
{
    private readonly Cached<ClusterView> _cluster = new(view => view.PartitionsCount);
    private readonly Cached<Attendance> _attendance = new(attendance => attendance.Brokers.Count);
    private readonly Cached<IReadOnlyList<GroupListing>> _groups = new(groups => groups.Count);
    private readonly Cached<IReadOnlyList<SurveyedGroup>> _lags = new(groups => groups.Count);
    private readonly Cached<TopicActivity> _activity = new(activity => activity.Cost);
    private readonly Cached<Dictionary<string, MirrorStatus>> _copies = new(copies => copies.Count);

    // A client remembers the topics that it has listed, which would slow down every later request of Admin.
    private readonly AdminClient _listing = new(options);
    private readonly AdminClient _surveying = new(options);
    private readonly CancellationTokenSource _ended = new();
    private TopicActivity? _lastActivity;
    private Attendance? _lastAttendance;

    public AdminClient Admin { get; } = new(options);

    public SchemaRegistryClient? Registry => registry;

    public LagHistory Lags { get; } = new();

    public MirrorHistory MirrorLags { get; } = new();

    /// <summary>The checks read every partition, so a large cluster keeps them for longer, but not beyond a roll
    /// call that finds a change.</summary>
    public Cached<(IReadOnlyList<HealthRow> Checks, int PartitionsCount)> Health { get; } =
        new(health => health.PartitionsCount);

    public Cached<List<ShownTable>> Tables { get; } = new(tables => tables.Count);

    private CancellationToken Ended => _ended.Token;

    /// <summary>A large cluster's view is kept for long, but not beyond a node's death or return.</summary>
    public async Task<ClusterView> ClusterAsync()
    {
        var attendance = await AttendanceAsync();
        var view = await ReadAsync();
        if (view.Attendance.Agrees(attendance))
        {
            return view;
        }

        _cluster.Expire();
        return await ReadAsync();

        Task<ClusterView> ReadAsync() => _cluster.GetAsync(() => ClusterView.ReadAsync(_listing, attendance, Ended));
    }

    /// <summary>Which nodes answer. Every view of the cluster waits for this, so slow nodes get little time.</summary>
    public Task<Attendance> AttendanceAsync() => _attendance.GetAsync(async () =>
    {
        var attendance = await RollCall.TakeAsync(_listing, RollCall.BriefWait, TimeProvider.System, Ended);
        if (_lastAttendance?.Agrees(attendance) == false)
        {
            Health.Expire();
        }

        return _lastAttendance = attendance;
    });

    public Task<IReadOnlyList<GroupListing>> GroupsAsync() =>
        _groups.GetAsync(() => Admin.ListGroupsAsync(cancellationToken: Ended));

    public Task<IReadOnlyList<SurveyedGroup>> LagsAsync() =>
        _lags.GetAsync(() => GroupSurvey.ReadAsync(_surveying, Ended));

    /// <summary>The topics that are read-only copies, each with its mirror.</summary>
    public Task<Dictionary<string, MirrorStatus>> CopiesAsync() =>
        _copies.GetAsync(() => TopicMirrors.ReadAsync(Admin, Ended));

    public Task<TopicActivity> ActivityAsync() => _activity.GetAsync(async () => _lastActivity =
        await TopicActivity.ReadAsync(_surveying, (await ClusterAsync()).Metadata, _lastActivity, Ended));

    public void Expire()
    {
        _attendance.Expire();
        _cluster.Expire();
        _groups.Expire();
        _lags.Expire();
        _activity.Expire();
        _copies.Expire();
        Health.Expire();
    }

    public async ValueTask DisposeAsync()
    {
        await _ended.CancelAsync();
        await Admin.DisposeAsync();
        await _listing.DisposeAsync();
        await _surveying.DisposeAsync();
        Registry?.Dispose();
    }
}
