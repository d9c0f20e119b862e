using static FastLog.Server.Commands.Init.NodeFiles;

namespace FastLog.Server.Commands.Init;

/// <summary>The <c>install.sh</c> in a node's folder, which root runs on a host with the Debian package.</summary>
internal static class InstallScripts
{
    private const string ServiceDirectory = "/var/lib/fastlog/";
    private const string DropIns = "/etc/systemd/system/fastlog.service.d";

    private const string Start = $$"""
        set -eu
        umask 077
        cd "$(dirname "$0")"

        # Only root and the service can read a file, and a running node never sees half of it.
        put() {
          cp "$1" "{{ConfigDirectory}}/$1.new"
          chown root:fastlog "{{ConfigDirectory}}/$1.new"
          chmod 0640 "{{ConfigDirectory}}/$1.new"
          mv "{{ConfigDirectory}}/$1.new" "{{ConfigDirectory}}/$1"
        }
        """;

    /// <summary>The script that makes a host a node. Whether a log directory may be replaced is for
    /// <c>storage format</c> to decide.</summary>
    public static string ForNewNode(PlannedCluster cluster, PlannedNode node) => $"""
        #!/bin/sh
        # Makes this machine node {node.Id} of the cluster {cluster.Name}. Run it as root on {node.Host}.
        # It is for the node's first start. Do not use it after a disk or the machine was replaced: the cluster would
        # mistake the empty disk for the old one.
        {Start}

        if [ ! -f {ConfigDirectory}/server.properties ]; then
          echo 'Install the package fastlog on {node.Host} first.' >&2
          exit 1
        fi
        if grep -qF '{HeadingOf(cluster, node)}' {ConfigDirectory}/server.properties; then
          echo '{node.Host} is node {node.Id} of {cluster.Name} already; its files stay as they are.'
          exec systemctl start --no-block fastlog
        fi

        # These fail if a new or a present log directory has topics, settings or other data, before anything is stopped
        # or changed. A present one belongs to this cluster if an earlier run was interrupted, and its path may be
        # relative to where the service runs.
        fastlog storage format @format.args --config server.properties --dry-run >/dev/null
        (
          cd {ServiceDirectory}
          fastlog storage info --config {ConfigDirectory}/server.properties | grep -qF {cluster.ClusterId} ||
            fastlog storage format --cluster-id {cluster.ClusterId} --config {ConfigDirectory}/server.properties \
              --no-initial-controllers --replace-empty --dry-run >/dev/null
        )
        systemctl stop fastlog
        {AllowDisks(cluster)}
        # The service's user formats the directories, and cannot read this folder.
        copy=$(mktemp -d)
        trap 'rm -r "$copy"' EXIT
        cp format.args server.properties "$copy"
        chown -R fastlog "$copy"
        (cd "$copy" && umask 027 &&
          runuser -u fastlog -- fastlog storage format @format.args --config server.properties)

        put ca.pem
        put node.pem
        cp -p --backup=numbered {ConfigDirectory}/server.properties {ConfigDirectory}/server.properties.before-init
        put server.properties

        # The service is ready only when most controllers run, so this does not wait for it.
        systemctl start --no-block fastlog
        echo 'Started node {node.Id} on {node.Host}.'

        """;

    /// <summary>The script that gives a running node new certificates.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="node">The node.</param>
    /// <param name="files">The files, in an order in which the node trusts its own certificate after each.</param>
    public static string ForCertificates(PlannedCluster cluster, PlannedNode node, IReadOnlyList<string> files) => $"""
        #!/bin/sh
        # Gives node {node.Id} new certificates, which it uses without a restart. Run it as root on {node.Host}.
        {Start}

        if ! grep -qF '{HeadingOf(cluster, node)}' {ConfigDirectory}/server.properties; then
          echo 'This machine is not node {node.Id} of {cluster.Name}, so nothing was changed.' >&2
          echo 'The first folder of that node puts this line into {ConfigDirectory}/server.properties:' >&2
          echo '{HeadingOf(cluster, node)}' >&2
          exit 1
        fi
        for file in {string.Join(' ', files)}; do
          if [ -f "{ConfigDirectory}/$file" ] && ! cmp -s "$file" "{ConfigDirectory}/$file"; then
            cp -p "{ConfigDirectory}/$file" "{ConfigDirectory}/$file.previous"
          fi
          put "$file"
        done
        echo 'Node {node.Id} on {node.Host} has the new {string.Join(" and ", files)}.'

        """;

    private static string AllowDisks(PlannedCluster cluster)
    {
        var paths = string.Join(' ', cluster.LogDirs);

        // A dash lets the service start without the path: purging the package deletes these, and keeps the drop-in.
        var writable = cluster.LogDirs.Select(
            path => $"{path}/".StartsWith(ServiceDirectory, StringComparison.Ordinal) ? $"-{path}" : path);
        return $"""

            # The service may write only where it is allowed to, and must wait until these disks are mounted.
            (umask 022 && mkdir -p {paths} {DropIns} &&
              printf '[Unit]\nRequiresMountsFor=%s\n[Service]\nReadWritePaths=%s\n' \
                '{paths}' '{string.Join(' ', writable)}' >{DropIns}/log-dirs.conf)
            chown fastlog:fastlog {paths}
            chmod 0750 {paths}
            systemctl daemon-reload

            """;
    }
}
