using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Security.Authorization;

namespace FastLog.Hosting.Mirrors;

/// <summary>Lets the ACLs of applications follow a mirror's source.</summary>
/// <param name="link">The clusters.</param>
[Obsolete("MirrorSync lets the ACLs follow by itself.")]
public sealed class AclSync(MirrorLink link)
{
    private readonly Operations.Mirrors.AclSync _acls = new(link, _ => true);

    /// <summary>The source's ACLs that follow, and this cluster's.</summary>
    /// <exception cref="KafkaException">One side refuses, or only the source has an authorizer.</exception>
    public Task<(List<AclBinding> Source, IReadOnlyList<AclBinding> Here)> ReadAsync(
        Func<string, bool> isFollowed, CancellationToken cancellationToken) =>
        _acls.ReadAsync(isFollowed, cancellationToken);

    /// <summary>Creates and deletes ACLs once, and returns what still differs.</summary>
    public async Task<List<string>> FollowAsync(MirrorView view, CancellationToken cancellationToken)
    {
        var comparison = await _acls.CompareAsync(view, cancellationToken).ConfigureAwait(false);
        var left = await comparison.ApplyAsync().ConfigureAwait(false);
        return [.. left.Where(one => one.Kind == DifferenceKind.Open).Select(one => one.Text)];
    }
}
