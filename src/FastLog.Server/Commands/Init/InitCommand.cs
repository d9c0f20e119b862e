using System.CommandLine;

namespace FastLog.Server.Commands.Init;

/// <summary><c>fastlog cluster init</c>: writes the files of a secure cluster, and says how to install them.</summary>
internal static class InitCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var options = new InitOptions();
        var command = new Command(
            "init",
            "Write the files of a cluster with TLS, logins and ACLs: a folder for each node, and one for the "
            + "administrator. It contacts no host, and prints the commands that install them. Example: fastlog "
            + "cluster init prod host1=a host2=b host3=c");
        options.AddTo(command);
        command.SetRun((parsed, _) =>
        {
            var (steps, warning) = Run(options, parsed);
            Console.Out.Write(steps);
            if (warning is not null)
            {
                Console.Error.WriteLine($"fastlog: {warning}");
            }

            return Task.FromResult(0);
        });
        return command;
    }

    /// <summary>Writes the files that a command line asks for, and returns what to print.</summary>
    internal static (string Steps, string? Warning) Run(InitOptions options, ParseResult parsed)
    {
        var request = options.Read(parsed);
        var (folder, now) = (new ClusterFolder(request.Folder), DateTimeOffset.UtcNow);

        // A new cluster is planned before its folder is made, so that a mistake leaves nothing behind.
        InitPlan? plan = null;
        if (request.Action == InitAction.Create)
        {
            folder.CheckEmpty();
            plan = new InitPlan(request, known: null, prefix: "", folder.Read, now);
        }

        using var held = folder.Lock(isNew: plan is not null);
        plan ??= new InitPlan(
            request, folder.ReadCluster(), folder.NextPrefix(options.WordOf(request.Action)), folder.Read, now);
        var steps = new NextSteps(request, plan, Environment.CurrentDirectory).Text();
        plan.Files[$"{plan.Prefix}README.txt"] = steps;
        folder.Write(plan.Files, plan.Cluster);
        return (steps, request.Hosts.Count > 0 ? ControllerChoice.FindWeakness(plan.Cluster.Nodes) : null);
    }
}
