using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace FastLog.Interop.Links;

/// <summary>
/// Asks Linux which process is at the other end of a connection on this machine. That is slow, so all who wait share
/// one look. With a look for each, nodes that give up waiting and connect again would make the wait longer without end.
/// </summary>
/// <param name="processIds">The processes that may have opened a connection.</param>
internal sealed class SocketOwners(Func<IEnumerable<int>> processIds)
{
    private const int LocalColumn = 1;
    private const int RemoteColumn = 2;
    private const int InodeColumn = 9;

    // Nodes connect with dual-mode sockets, so a look mostly ends within the first table.
    private static readonly string[] Tables = ["/proc/net/tcp6", "/proc/net/tcp"];

    private readonly Lock _lock = new();
    private HashSet<(int Local, int Remote)> _wanted = [];
    private Task _last = Task.CompletedTask;
    private Task<Dictionary<(int Local, int Remote), int>>? _next;

    /// <summary>The process that opened a connection which was accepted here; 0 when it was none of them.</summary>
    public async Task<int> FindAsync(Socket accepted)
    {
        var ports = (((IPEndPoint)accepted.RemoteEndPoint!).Port, ((IPEndPoint)accepted.LocalEndPoint!).Port);
        Task<Dictionary<(int Local, int Remote), int>> look;
        lock (_lock)
        {
            _wanted.Add(ports);
            _last = look = _next ??= _last.ContinueWith(_ => Look(), TaskScheduler.Default);
        }

        return (await look).GetValueOrDefault(ports);
    }

    private static int PortOf(string address) =>
        int.Parse(address.AsSpan(^4), NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static List<string> FilesOf(int processId)
    {
        List<string> files = [];
        try
        {
            files.AddRange(Directory.EnumerateFileSystemEntries($"/proc/{processId}/fd")
                .Select(file => new FileInfo(file).LinkTarget).OfType<string>());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It has ended.
        }

        return files;
    }

    private Dictionary<(int Local, int Remote), int> Look()
    {
        HashSet<(int Local, int Remote)> wanted;
        lock (_lock)
        {
            // A connection that comes from now on may be missed by this look.
            _next = null;
            wanted = _wanted;
            _wanted = [];
        }

        var files = processIds().SelectMany(FilesOf, (id, file) => (id, file)).ToLookup(one => one.file, one => one.id);
        Dictionary<(int Local, int Remote), int> owners = [];
        foreach (var line in Tables.SelectMany(table => File.ReadLines(table).Skip(1)))
        {
            var columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            foreach (var id in files[$"socket:[{columns[InodeColumn]}]"])
            {
                var ports = (PortOf(columns[LocalColumn]), PortOf(columns[RemoteColumn]));
                owners[ports] = id;
                wanted.Remove(ports);
            }

            if (wanted.Count == 0)
            {
                break;
            }
        }

        return owners;
    }
}
