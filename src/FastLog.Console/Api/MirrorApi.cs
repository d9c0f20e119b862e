using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.WebConsole.Sessions;
using FastLog.WebConsole.Views;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>A mirror, the brokers that it copies from, and its lag since this session first asked.</summary>
internal sealed record ShownMirror(string Source, bool Paused, MirrorStatus Status, IEnumerable<MirrorSample> History);

/// <summary>Whether a mirror is to stop copying for now. Resuming also lets failed partitions try again.</summary>
internal sealed record MirrorPause(bool Paused);

/// <summary>Mirrors of other clusters.</summary>
internal static class MirrorApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/mirrors", ListAsync);
        api.MapGet("/mirrors/{name}", DescribeAsync);
        api.MapPut("/mirrors/{name}", PauseAsync);
        api.MapGet("/mirrors/{name}/topics", ListTopicsAsync);
    }

    /// <summary>Lists the mirrors with their state and lag.</summary>
    public static async Task<Paged<MirrorStatus>> ListAsync(
        Session session, [AsParameters] PageQuery query, CancellationToken cancellationToken)
    {
        var listing = await session.Admin.ListMirrorsAsync(cancellationToken);
        return query.Cut(listing.Mirrors.Select(MirrorStatus.Of), mirror => mirror.Name);
    }

    /// <summary>Tells a mirror's source, state, lag and problems. Its history has the samples after 'afterMs'.
    /// </summary>
    public static async Task<ShownMirror> DescribeAsync(
        Session session, string name, CancellationToken cancellationToken, long afterMs = 0)
    {
        var mirror = await session.Admin.DescribeMirrorAsync(name, cancellationToken);
        var status = MirrorStatus.Of(mirror);
        var history = session.MirrorLags.Watch(status, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        return new(mirror.BootstrapServers, mirror.IsPaused, status, history.Where(sample => sample.AtMs > afterMs));
    }

    /// <summary>Pauses a mirror, or resumes it.</summary>
    public static async Task PauseAsync(Session session, string name, MirrorPause change) =>
        await session.Admin.AlterMirrorAsync(
            name, new MirrorChange(change.Paused ? MirrorAction.Pause : MirrorAction.Resume), session.Ended);

    /// <summary>Lists a mirror's topics with their state and lag.</summary>
    public static async Task<Paged<MirrorStatus>> ListTopicsAsync(
        Session session, string name, [AsParameters] PageQuery query, CancellationToken cancellationToken)
    {
        var mirror = await session.Admin.DescribeMirrorAsync(name, cancellationToken);
        var page = query.Cut(mirror.Topics, topic => topic.Name);
        return page.With(page.Items.Select(topic => MirrorStatus.Of(topic.Name, topic.Partitions)));
    }
}
