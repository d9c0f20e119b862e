using System.CommandLine;
using FastLog.Operations;

namespace FastLog.Server.Commands.Acls;

/// <summary><c>fastlog acl</c>: shows and changes who may do what.</summary>
internal static class AclCommand
{
    /// <summary>The command.</summary>
    public static Command Create() => new("acl", "List, add and delete ACLs.")
    {
        List(),
        Add(),
        Delete(),
    };

    private static Command List()
    {
        var filters = new AclFilters();
        var (address, json) = (new ClusterAddress(), ClientCommand.Json());
        var command = new Command("list", "List all ACLs, or those that match the filters.");
        filters.AddTo(command);
        address.AddTo(command);
        command.Add(json);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var wanted = filters.From(parsed);
            await using var admin = address.Connect(parsed);
            AclOutput.List(
                await AclFilters.FindAsync(admin, wanted, cancellationToken).ConfigureAwait(false),
                parsed.GetValue(json));
        });
        return command;
    }

    private static Command Add()
    {
        var wanted = new NewAcls();
        var execute = Preview.Execute();
        var (address, json) = (new ClusterAddress(), ClientCommand.Json());
        var command = new Command("add", "Add ACLs. They take effect immediately.");
        wanted.AddTo(command);
        address.AddTo(command);
        command.Add(execute);
        command.Add(json);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var acls = wanted.From(parsed);
            await using var admin = address.Connect(parsed);
            var existing = await admin.DescribeAclsAsync(new(), cancellationToken).ConfigureAwait(false);
            acls = [.. acls.Except(existing)];
            if (acls.Select(AclMistakes.Find).OfType<string>().FirstOrDefault() is { } mistake)
            {
                throw new FormatException(mistake);
            }

            if (parsed.GetValue(execute) && acls.Count > 0)
            {
                await admin.CreateAclsAsync(acls, cancellationToken).ConfigureAwait(false);
            }

            AclOutput.Changes(acls, "created", parsed.GetValue(execute), parsed.GetValue(json));
        });
        return command;
    }

    private static Command Delete()
    {
        var filters = new AclFilters();
        var execute = Preview.Execute();
        var (address, json) = (new ClusterAddress(), ClientCommand.Json());
        var command = new Command("delete", "Delete ACLs. The permissions they grant end immediately.");
        filters.AddTo(command);
        address.AddTo(command);
        command.Add(execute);
        command.Add(json);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var wanted = filters.ForDeletion(parsed);
            await using var admin = address.Connect(parsed);
            var acls = await AclFilters.FindAsync(admin, wanted, cancellationToken).ConfigureAwait(false);
            if (parsed.GetValue(execute))
            {
                // A filter also deletes an ACL that has come since the look, which the result must show.
                foreach (var filter in wanted)
                {
                    var deleted = await admin.DeleteAclsAsync(filter, cancellationToken).ConfigureAwait(false);
                    acls = [.. acls.Union(deleted)];
                }
            }

            AclOutput.Changes(acls, "deleted", parsed.GetValue(execute), parsed.GetValue(json));
        });
        return command;
    }
}
