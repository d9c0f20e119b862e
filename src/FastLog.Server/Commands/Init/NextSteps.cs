using System.Security.Cryptography.X509Certificates;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Init;

/// <summary>What <c>cluster init</c> prints: what it wrote, and the commands to paste. Only commands are indented.
/// </summary>
/// <param name="request">The command line.</param>
/// <param name="plan">What it has led to.</param>
/// <param name="workingDirectory">Where the commands will be pasted.</param>
internal sealed class NextSteps(InitRequest request, InitPlan plan, string workingDirectory)
{
    private string Name => plan.Cluster.Name;

    private string Written => PathOf(plan.Prefix.TrimEnd('/'));

    /// <summary>The text.</summary>
    public string Text() => request.Action switch
    {
        InitAction.Create => Created(),
        InitAction.Add => Added(),
        InitAction.Forget => $"""
            Later runs leave out {string.Join(", ", request.Hosts.Select(host => host.Host))}.
            The cluster itself has not changed.
            {NewJob()}

            """,
        InitAction.Renew => Renewed(),
        InitAction.NewCa => $"""
            Wrote step 1 of 3 to {Written}: everybody trusts both CAs. No node needs a restart.

            {Installs()}
            {Trust()}

            Give {PathOf($"{plan.Prefix}ca.pem")} to every client, and to Prometheus as {Name}-ca.pem.
            When all of them use it, go on with: {Again("--renew")}{BroughtOption()}

            """,
        _ => $"""
            Wrote step 3 of 3 to {Written}: nodes trust only the new CA. No node needs a restart.

            {Installs()}
            {Trust()}

            Give {PathOf($"{plan.Prefix}ca.pem")} to every client, and to Prometheus as {Name}-ca.pem.
            Until then they work, but still trust the old CA.

            """,
    };

    private string Created()
    {
        var secrets = plan.Cluster.Authority.KeyFile is null ? "all passwords" : "all passwords and the CA's key";
        var grant = $"--allow-principal {AdminFiles.PrometheusUser} --operation Describe --cluster";
        var proxy = plan.Cluster.Ports.TryGetValue(NodeFiles.RestListener, out var port)
            ? $" Each broker serves the REST proxy on port {port}, with TLS."
            : "";
        return $"""
            Wrote the files of the cluster {Name} to the folder {Written}.
            Keep it private and back it up: it has {secrets}.

            {Table()}
            Install the package fastlog on each host. Then copy the folders, format the storage and start the nodes:

            {Installs()}

            Save the administrator's profile, wait for the cluster, and let Prometheus read its metrics:

              fastlog profile set {Name} --from {PathOf("admin/admin.properties")} --ca {PathOf("admin/ca.pem")}
              fastlog cluster health --wait 120 --profile {Name}
              fastlog acl add {grant} --execute --profile {Name}

            The console is at https://{plan.Cluster.AddressOf(plan.Nodes[0], "http")}.{proxy}
            The password of the user admin is in {PathOf("admin/admin.password")}.
            The Prometheus job is in {PathOf("admin/prometheus")}.
            {Expiry()}

            """;
    }

    private string Added() => $"""
        Wrote {plan.Nodes.Count} further node(s) of the cluster {Name} to {Written}. The other nodes need no change.

        {Table()}
        Install the package fastlog on each new host. Then copy the folders, format the storage and start the nodes:

        {Installs()}

        When 'fastlog cluster describe --profile {Name}' lists them, move partitions to them with
        'fastlog cluster balance --execute --profile {Name}'.
        {NewJob()}
        {Expiry()}

        """;

    private string Renewed() => plan.Cluster.FormerAuthority is null
        ? $"""
            Wrote new certificates to {Written}. No node needs a restart.

            {Installs()}

            {Expiry()}

            """
        : $"""
            Wrote step 2 of 3 to {Written}: certificates of the new CA. No node needs a restart.
            Install them only when all nodes and clients trust both CAs; any other can then no longer connect.

            {Installs()}

            {Expiry()}
            Finish with: {Again("--drop-old-ca")}

            """;

    // The lines are one command, so a failure stops the rest, and ssh cannot read the next pasted line as its input.
    private string Installs() => string.Join(" &&\n", plan.Nodes.Select(node =>
    {
        var target = node.Host == node.Bracketed() ? $"{node.Host}:" : $"'{node.Bracketed()}:'";
        return $"  scp -rp {PathOf(plan.Prefix + node.Folder())} {target} && "
            + $"ssh -t {node.Host} 'sudo sh {node.Folder()}/install.sh && rm -r {node.Folder()}'";
    }));

    private string Trust() => $"\nChange your own profile:\n\n  fastlog profile set {Name} --ca "
        + PathOf($"{plan.Prefix}ca.pem");

    private string NewJob() => $"The Prometheus job with the present hosts is {PathOf($"{plan.Prefix}{Name}.yml")}.";

    private string Again(string option) => $"fastlog cluster init {PathOf("")} {option}";

    private string BroughtOption() =>
        (plan.Cluster.NextAuthority ?? plan.Cluster.Authority).KeyFile is null ? " --certificates DIR" : "";

    private string Expiry()
    {
        var end = plan.Nodes.Min(node =>
        {
            using var certificate = X509Certificate2.CreateFromPem(plan.Files[node.KeyStore]);
            return certificate.NotAfter.ToUniversalTime();
        });
        return $"Renew the certificates before {end:yyyy-MM-dd} with: {Again("--renew")}{BroughtOption()}";
    }

    private string Table()
    {
        var table = new TextTable().Text("NODE").Text("HOST").Text("RACK").Text("ROLES");
        plan.Nodes.ForEach(node =>
            table.Row($"{node.Id}", node.Host, node.Rack, node.IsController ? "broker, controller" : "broker"));
        using var text = new StringWriter();
        table.WriteTo(text);
        return text.ToString();
    }

    // scp takes a relative path with a colon for a host, and any program one with a leading dash for an option.
    private string PathOf(string inFolder)
    {
        var full = Path.Join(request.Folder, inFolder);
        var relative = Path.GetRelativePath(workingDirectory, full);
        return InitWords.IsPlain(relative) && !relative.StartsWith("..", StringComparison.Ordinal) ? relative
            : InitWords.IsPlain(full) ? full
            : $"'{full.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }
}
