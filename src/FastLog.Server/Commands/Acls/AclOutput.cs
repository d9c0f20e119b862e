using FastLog.Security.Authorization;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Acls;

/// <summary>Prints ACLs.</summary>
internal static class AclOutput
{
    /// <summary>Those that there are.</summary>
    public static void List(
        IReadOnlyList<AclBinding> acls, bool isJson, TextWriter? writer = null) => CommandOutput.Write(
        new ListDocument(acls),
        isJson,
        static (document, to) =>
        {
            if (document.Acls.Count == 0)
            {
                to.WriteLine("no ACLs");
            }
            else
            {
                WriteTable(document.Acls, to);
            }
        },
        writer);

    /// <summary>Those that are created or deleted, or would be.</summary>
    /// <param name="acls">They.</param>
    /// <param name="verb">What is done to them, as past: created, deleted.</param>
    /// <param name="isExecuted">Whether it was done.</param>
    /// <param name="isJson">Whether <c>--json</c> was given.</param>
    /// <param name="writer">Where to; null for standard output.</param>
    public static void Changes(
        IReadOnlyList<AclBinding> acls, string verb, bool isExecuted, bool isJson, TextWriter? writer = null) =>
        CommandOutput.Write(
            new ChangeDocument(acls, isExecuted),
            isJson,
            (document, to) =>
            {
                if (document.Acls.Count == 0)
                {
                    to.WriteLine(verb == "created" ? "all of these ACLs already exist" : "no ACLs match");
                    return;
                }

                WriteTable(document.Acls, to);
                to.WriteLine(document.Executed ? $"{verb} {document.Acls.Count} ACLs" : Preview.Ending);
            },
            writer);

    private static void WriteTable(IReadOnlyList<AclBinding> acls, TextWriter to)
    {
        var table = new TextTable()
            .Text("RESOURCE").Text("NAME").Text("PATTERN").Text("PRINCIPAL").Text("HOST").Text("OPERATION")
            .Text("PERMISSION");
        foreach (var acl in acls)
        {
            table.Row(
                acl.ResourceType, acl.ResourceName, acl.PatternType, acl.Principal, acl.Host, acl.Operation,
                acl.Permission);
        }

        table.WriteTo(to);
    }

    internal sealed record ListDocument(IReadOnlyList<AclBinding> Acls);

    internal sealed record ChangeDocument(IReadOnlyList<AclBinding> Acls, bool Executed);
}
