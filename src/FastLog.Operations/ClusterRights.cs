using FastLog.Client;
using FastLog.Security.Authorization;

namespace FastLog.Operations;

/// <summary>What a user may change in the cluster as a whole.</summary>
/// <param name="Alter">Whether they may change users and ACLs, and move replicas.</param>
/// <param name="AlterConfigs">Whether they may change quotas and brokers' configs, which includes a cordon.</param>
public sealed record ClusterRights(bool Alter, bool AlterConfigs)
{
    /// <summary>Asks for the rights of the client's own user.</summary>
    public static async Task<ClusterRights> ReadAsync(AdminClient admin, CancellationToken cancellationToken) => new(
        await admin.MayOnClusterAsync(AclOperation.Alter, cancellationToken).ConfigureAwait(false),
        await admin.MayOnClusterAsync(AclOperation.AlterConfigs, cancellationToken).ConfigureAwait(false));
}
