using FastLog.Operations.Teams;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>The YAML text of a file, and what it may remove. Without 'execute', nothing is changed.</summary>
internal sealed record FileToApply(string File, Pruning? Prune = null, bool Execute = false);

/// <summary>The YAML text of a file, what it lacks because the user may not read it, and which prefixes and users
/// match nothing.</summary>
internal sealed record ExportedFile(string File, IReadOnlyList<string> Omissions, IReadOnlyList<string> Notices);

/// <summary>Files of topics, configs, ACLs and quotas.</summary>
internal static class ApplyApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/apply", ApplyAsync);
        api.MapGet("/export", ExportAsync);
    }

    /// <summary>Compares the cluster with a file, and with 'execute' makes it match. Check 'problems' in the answer.
    /// With the 'preview' of an earlier answer, it makes exactly those changes or none.</summary>
    public static async Task<TeamApply> ApplyAsync(
        Session session, FileToApply body, string? preview = null, CancellationToken cancellationToken = default)
    {
        string? now = null;
        var result = await TeamApply.RunAsync(
            session.Admin, TeamFile.Parse(body.File), body.Prune ?? new(), Accepts, cancellationToken);
        return result.Executed ? result : result with { Preview = now };

        bool Accepts(string planned)
        {
            now = planned;
            return preview is null || preview == now ? body.Execute : throw ApiException.PreviewChanged(
                "The file would now make other changes than those of the preview, or a topic was created again.");
        }
    }

    /// <summary>Writes a file of the topics with a prefix, and of the ACLs and quotas of a user. Both may be repeated;
    /// without either, the file has everything.</summary>
    public static async Task<ExportedFile> ExportAsync(
        Session session, [FromQuery] string[] prefix, [FromQuery] string[] user, CancellationToken cancellationToken)
    {
        var export = await TeamExport.ReadAsync(session.Admin, prefix, user, cancellationToken);
        return new(export.File.ToYaml(), export.Omissions, export.Notices);
    }
}
