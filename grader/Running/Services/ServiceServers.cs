using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Starts and kills the server processes of a <see cref="RunningService"/>, and keeps track of what they report, such as who
/// leads.</summary>
/// <remarks>A server, which here includes coordinators such as a view service, keeps its number and its disk across restarts, but gets a
/// new <see cref="NodeProcess"/> each time. Callers must hold <see cref="ServiceMonitor.Gate"/>, because reports arrive on other
/// threads.</remarks>
/// <param name="config">The settings that all processes have in common.</param>
/// <param name="printLeader">Receives a line of text about each new leader.</param>
internal sealed class ServiceServers(
    NodeConfig config, ServerNumbers numbers, DiskFolder disks, ServiceMonitor monitor, Action<string> printLeader)
{
    private readonly NodeProcess?[] _processes = new NodeProcess?[numbers.Addresses.Length];
    private readonly SortedSet<int> _everStarted = [];

    /// <summary>Each server's process; null while it is down.</summary>
    public IReadOnlyList<NodeProcess?> Processes => _processes;

    /// <summary>The servers that have had a process in this run, in ascending order.</summary>
    public IReadOnlySet<int> EverStarted => _everStarted;

    /// <summary>The last status of the leader with the highest term. It stays when that leader goes down.</summary>
    public ServerStatus? LastLeader { get; private set; }

    /// <summary>Returns the process of a server that must be up.</summary>
    /// <exception cref="InputException">The server is down.</exception>
    public NodeProcess ProcessOf(int server) => _processes[server] ?? throw new InputException($"{numbers.Name(server)} is down");

    /// <summary>Starts a server from its disk, and doesn't wait until it is ready.</summary>
    /// <param name="cutOff">The addresses of the servers that it must not reach, because of a network partition.</param>
    public void Start(int server, string[] cutOff)
    {
        _everStarted.Add(server);
        string address = numbers.Addresses[server];
        var serverConfig = config with { Address = address, Disk = disks.Of(address), CutOff = cutOff };
        _processes[server] = new NodeProcess(serverConfig, (process, report) => OnReport(server, process, report));
    }

    /// <summary>Kills servers, and returns their processes, which the caller must dispose of.</summary>
    /// <exception cref="InputException">A server is already down. Then none is killed.</exception>
    public NodeProcess[] Kill(IReadOnlyList<int> servers)
    {
        NodeProcess[] killed = [.. servers.Select(ProcessOf)];
        foreach (int server in servers) _processes[server] = null;
        foreach (var process in killed) process.Kill();
        return killed;
    }

    // Runs on the thread that reads the process's reports. A null report means that the process has ended.
    private void OnReport(int server, NodeProcess process, NodeReport? report)
    {
        lock (monitor.Gate)
        {
            // A process that was killed on purpose is no longer in _processes. Ignore its late reports, and don't take its end for a
            // failure.
            if (monitor.IsOver || _processes[server] != process) return;
            if (report is null)
            {
                _processes[server] = null;
                // RecordFailure also disposes of the process.
                monitor.RecordFailure(numbers.Name(server), process);
            }
            else if (report.Status is { } status)
            {
                UpdateStatus(server, process, status);
            }
            else
            {
                // The remaining reports are about the process itself, such as that it is ready, or what it has printed.
                monitor.ApplyReport(numbers.Name(server), process, report);
            }
        }
    }

    private void UpdateStatus(int server, NodeProcess process, ServerStatus status)
    {
        // Print a line when a server becomes the leader, or when a leader's text, such as "leads in term 3", changes. A change of only its
        // member list is not worth a line.
        bool isNewLeaderText = status.IsLeader && (status.Text != process.Status?.Text || !process.Status.IsLeader);
        if (isNewLeaderText) printLeader($"{numbers.Name(server)} {PlainText.Line(status.Text)}");
        // A deposed leader may not know it yet, so only the highest term counts.
        if (status.IsLeader && status.Term >= (LastLeader?.Term ?? 0)) LastLeader = status;
        process.Status = status;
    }
}
