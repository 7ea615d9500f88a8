using System.Globalization;
using System.Security.Cryptography;
using Labs.Checking;
using Labs.Reporting;
using Labs.Runtime;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The processes of a running service, with the faults that an operator can inject.</summary>
/// <remarks>
/// <para><c>labs run</c> runs a submission outside the simulator. Each server is a real process with a real disk and real connections, and
/// all clients share one more process. This class starts those processes, and injects faults such as crashes, pauses and network cuts.
/// Servers are numbered from 0. Then come the <i>spares</i>, which can become members later, and then the <i>coordinators</i>, which some
/// labs need beside their servers.</para>
/// <para>In <c>Running</c>, <c>Nodes</c> has the code inside those processes, and <c>Services</c> controls them. There are three ways to
/// run: <c>Loads</c> generates operations and faults, <c>Prompts</c> lets a user type them, and <c>Jobs</c> runs a batch job to its end.
/// <c>Histories</c> reads and checks recorded operations, also for <c>labs history</c>.</para>
/// <para>A change must preserve this: all members are thread-safe, because reports from the processes arrive on their own threads. The lock
/// of <see cref="ServiceMonitor"/> guards the shared state.</para>
/// </remarks>
internal sealed class RunningService : IRealServers, IDisposable
{
    private readonly ServiceMonitor _monitor;
    private readonly ServiceNetwork _network;
    private readonly RunRequest _request;
    private readonly DiskFolder _disks;
    private readonly Action<string> _printLeader;
    private readonly NodeJob _job;
    private readonly string[] _addresses;

    // Each server's process; null while it is down. The ServiceNetwork reads this same array.
    private readonly NodeProcess?[] _processes;
    private readonly SortedSet<int> _everStarted = [];

    // The last status of the leader with the highest term. It stays when that leader goes down.
    private ServerStatus? _lastLeader;

    /// <summary>Starts all processes and waits until they are ready.</summary>
    /// <param name="request">The service to run.</param>
    /// <param name="disks">The servers' disks.</param>
    /// <param name="print">Receives messages about the run, one line at a time.</param>
    /// <param name="printLeader">Called for each new leader.</param>
    /// <param name="ended">Called for finished operations, one call at a time. The second argument is whether the load has ended.</param>
    /// <exception cref="InputException">The submission can't run.</exception>
    public RunningService(
        RunRequest request,
        DiskFolder disks,
        Action<string> print,
        Action<string> printLeader,
        Action<IReadOnlyList<Operation>, bool> ended,
        CancellationToken cancel)
    {
        (_request, _disks, _monitor, _printLeader) = (request, disks, new ServiceMonitor(print), printLeader);
        var deployment = request.Deployment;
        _addresses = [.. Enumerable.Range(0, request.ServersAndSpares).Select(Deployment.ServerAddress)];
        _addresses = [.. _addresses, .. deployment.Coordinators.Select(name => $"{name}/0")];
        _processes = new NodeProcess?[_addresses.Length];
        _network = new ServiceNetwork(_addresses, _processes, _monitor);
        // Each server has its own port, and all clients share the last one.
        var ports = LoopbackPorts.Find(_addresses.Length + 1);
        // During a load, one more client changes the members.
        var clients = Enumerable.Range(0, request.Clients + (request.Spares > 0 ? 1 : 0)).Select(ClientSide.Address);
        _job = new NodeJob(
            request.Submission.Job.Suite,
            request.Submission.Job.Images,
            _addresses.Zip(ports).Concat(clients.Select(client => (client, ports[^1]))).ToDictionary(),
            RandomNumberGenerator.GetBytes(NodeJob.KeyLength))
        {
            Options = new ServiceOptions(request.Servers, request.Reads),
        };
        Clients = new ServiceClients(_job, request.Clients, _monitor, ended);
        try
        {
            StartAll(cancel);
            foreach (string mode in request.Required) Clients.Require(mode);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The reason why the first process ended by itself; null if none has.</summary>
    public string? Failure => _monitor.Failure;

    /// <summary>The clients.</summary>
    public ServiceClients Clients { get; }

    /// <summary>The group's members, as the latest leader knows them.</summary>
    public IReadOnlyList<int> Members
    {
        get
        {
            lock (_monitor.Gate)
                return _lastLeader is { Members: [_, ..] members } ? members : [.. Enumerable.Range(0, _request.Servers)];
        }
    }

    // The number of servers and usable spares. A submission that can't add members doesn't see the spares.
    private int UsableServerCount => Clients.Missing.ContainsKey(CommandCall.Add) ? _request.Servers : _request.ServersAndSpares;

    /// <summary>The numbers of all servers, without the coordinator and the spares that have never run.</summary>
    public IReadOnlyList<int> Servers => ServersWith(_ => true);

    /// <summary>The servers that are up and not paused, without the coordinator.</summary>
    public IReadOnlyList<int> Working => ServersWith(process => process is { IsReady: true, IsPaused: false });

    /// <summary>The servers that are paused.</summary>
    public IReadOnlyList<int> Paused => ServersWith(process => process is { IsPaused: true });

    /// <summary>The servers that are down.</summary>
    public IReadOnlyList<int> Down => ServersWith(process => process is null);

    /// <summary>The working servers that clients depend on most, such as the leader.</summary>
    public IReadOnlyList<int> Leaders =>
        ServersWith(process => process is { IsReady: true, IsPaused: false, Status.IsLeader: true });

    /// <inheritdoc/>
    public ServerStatus? StatusOf(int server)
    {
        lock (_monitor.Gate) return _processes[server]?.Status;
    }

    /// <summary>Checks that the machine has ended no process, because the run would then have no verdict.</summary>
    /// <exception cref="GraderException">It has ended one.</exception>
    public void CheckMachine()
    {
        if (_monitor.MachineFault is { } fault) throw new GraderException(fault);
    }

    /// <summary>Describes the state of each server, one per line.</summary>
    public IReadOnlyList<string> Describe()
    {
        lock (_monitor.Gate)
        {
            string[] members = UsableServerCount > _request.Servers ? [$"the members are {string.Join(", ", Members)}"] : [];
            return [.. _everStarted.Select(Describe), .. members];
        }
    }

    /// <summary>Whether a server has a process, even one that is starting or paused.</summary>
    public bool IsUp(int server)
    {
        lock (_monitor.Gate) return _processes[server] is not null;
    }

    /// <summary>Returns a server's name for messages.</summary>
    public string Name(int server) =>
        IsCoordinator(server) ? _request.Deployment.Coordinators[server - FirstCoordinator] : $"server {server}";

    /// <summary>Finds a server by its number, or the coordinator by its name.</summary>
    /// <exception cref="InputException">There is no such server.</exception>
    public int Find(string name)
    {
        List<string> coordinators = [.. _request.Deployment.Coordinators];
        if (coordinators.Contains(name)) return FirstCoordinator + coordinators.IndexOf(name);
        bool isNumber = int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out int server);
        if (isNumber && server < UsableServerCount) return server;
        string all = UsableServerCount == 1 ? "there is only server 0" : $"servers are 0 to {UsableServerCount - 1}";
        string coordinator = string.Concat(coordinators.Select(other => $", and there is {other}"));
        throw new InputException($"there is no server '{PlainText.Line(name)}'; {all}{coordinator}");
    }

    // ---- Faults --------------------------------------------------------------------------------------------------------------

    /// <summary>Kills servers.</summary>
    /// <remarks>Their disks are kept.</remarks>
    /// <exception cref="InputException">A server is already down.</exception>
    public void Kill(params IReadOnlyList<int> servers)
    {
        NodeProcess[] killed;
        lock (_monitor.Gate)
        {
            // Coordinators have the highest numbers, so Max finds one.
            if (servers.Any(IsCoordinator))
                throw new InputException($"{Name(servers.Max())} can't be killed, because the service depends on it; pause it or cut its connections");
            killed = [.. servers.Select(ProcessOf)];
            foreach (int server in servers) _processes[server] = null;
            foreach (var process in killed) process.Kill();
        }

        foreach (var process in killed) process.Dispose();
    }

    /// <summary>Restarts servers from their disks.</summary>
    /// <exception cref="InputException">A server is already up.</exception>
    public void Start(params IReadOnlyList<int> servers)
    {
        lock (_monitor.Gate)
        {
            foreach (int server in servers)
            {
                if (_processes[server] is not null) throw new InputException($"{Name(server)} is already running");
                StartProcess(server);
            }
        }
    }

    /// <summary>Starts the spares that have never run.</summary>
    public void StartSpares()
    {
        lock (_monitor.Gate) Start([.. Enumerable.Range(0, UsableServerCount).Except(_everStarted)]);
    }

    /// <summary>Pauses servers, which don't notice it.</summary>
    /// <exception cref="InputException">A server is down or already paused.</exception>
    public void Pause(params IReadOnlyList<int> servers)
    {
        lock (_monitor.Gate)
        {
            foreach (int server in servers)
            {
                if (ProcessOf(server).IsPaused) throw new InputException($"{Name(server)} is already paused");
            }

            foreach (int server in servers) ProcessOf(server).Pause();
        }
    }

    /// <summary>Resumes paused servers.</summary>
    /// <exception cref="InputException">A server is not paused.</exception>
    public void Unpause(params IReadOnlyList<int> servers)
    {
        lock (_monitor.Gate)
        {
            foreach (int server in servers)
            {
                if (!ProcessOf(server).IsPaused) throw new InputException($"{Name(server)} is not paused");
                ProcessOf(server).Resume();
            }
        }
    }

    /// <summary>Drops all messages between two servers.</summary>
    public void Cut(int one, int other) => _network.Cut([(one, other)]);

    /// <inheritdoc/>
    public void CutOnly(IReadOnlyCollection<(int One, int Other)> pairs) => _network.Cut(pairs, endsOthers: true);

    /// <summary>Drops all messages between these servers and all others, and among themselves.</summary>
    public void Isolate(params IReadOnlyList<int> servers) => _network.Cut(
        from server in servers
        from other in Enumerable.Range(0, _processes.Length)
        where other != server && (other < UsableServerCount || IsCoordinator(other))
        select (server, other));

    /// <summary>Ends all network faults.</summary>
    public void Heal() => CutOnly([]);

    /// <summary>Restarts servers that are down, and resumes those that are paused.</summary>
    public void Restore(IEnumerable<int> servers)
    {
        lock (_monitor.Gate)
        {
            foreach (int server in servers)
            {
                if (_processes[server] is not { } process) StartProcess(server);
                else if (process.IsPaused) process.Resume();
            }
        }
    }

    /// <summary>Ends all faults, so that every server is up and connected.</summary>
    public void EndFaults()
    {
        Heal();
        lock (_monitor.Gate) Restore([.. _everStarted]);
    }

    /// <inheritdoc/>
    public Task<Operation> AskAsync(Operation operation) => Clients.AskAsync(operation);

    /// <inheritdoc/>
    public void Dispose()
    {
        NodeProcess[] all;
        lock (_monitor.Gate)
        {
            _monitor.IsOver = true;
            all = [.. _processes.Append(Clients.Process).OfType<NodeProcess>()];
            foreach (var process in all) process.Kill();
        }

        foreach (var process in all) process.Dispose();
    }

    // ---- Processes -----------------------------------------------------------------------------------------------------------

    private void StartAll(CancellationToken cancel)
    {
        lock (_monitor.Gate)
        {
            // A spare with a disk may have become a member in an earlier run.
            for (int i = 0; i < _processes.Length; i++)
            {
                if (!IsSpare(i) || _disks.Has(_addresses[i])) StartProcess(i);
            }

            Clients.Start();
            if (!_monitor.WaitUntil(() => Failure is not null || AllProcesses(process => process.IsReady), TimeLimits.ServerStart, cancel))
            {
                string late = $"the servers did not start within {TimeLimits.ServerStart.TotalSeconds} s";
                throw AllProcesses(process => process.HasStarted)
                    ? new InputException(late)
                    : new GraderException($"{late}. This is not the submission's fault; the machine may be overloaded");
            }

            CheckMachine();
            if (Failure is { } failure) throw new InputException(failure);
            _monitor.HasStarted = true;
        }

        bool AllProcesses(Func<NodeProcess, bool> state) =>
            _everStarted.Select(server => _processes[server]).Append(Clients.Process).All(process => process is not null && state(process));
    }

    private void StartProcess(int server)
    {
        _everStarted.Add(server);
        string address = _addresses[server];
        var job = _job with { Address = address, Disk = _disks.Of(address), CutOff = _network.AddressesCutOff(server) };
        _processes[server] = new NodeProcess(job, (process, report) => Received(server, process, report));
    }

    // Runs on the process's own thread of reports. A null report means that the process has ended.
    private void Received(int server, NodeProcess process, NodeReport? report)
    {
        lock (_monitor.Gate)
        {
            // Reports of a killed process are ignored.
            if (_monitor.IsOver || _processes[server] != process) return;
            if (report is null)
            {
                _processes[server] = null;
                _monitor.NoteFailure(Name(server), process);
            }
            else if (report.Status is { } status)
            {
                TakeStatus(server, process, status);
            }
            else
            {
                _monitor.Take(Name(server), process, report);
            }
        }
    }

    private void TakeStatus(int server, NodeProcess process, ServerStatus status)
    {
        // A leader's status also changes with its members, which is not worth a line unless its text changes.
        bool isNewLeaderText = status.IsLeader && (status.Text != process.Status?.Text || !process.Status.IsLeader);
        if (isNewLeaderText)
            _printLeader($"{Name(server)} {PlainText.Line(status.Text)}");
        // A deposed leader may not know it yet, so only the highest term counts.
        if (status.IsLeader && status.Term >= (_lastLeader?.Term ?? 0)) _lastLeader = status;
        process.Status = status;
    }

    // ---- States --------------------------------------------------------------------------------------------------------------

    private int FirstCoordinator => _request.ServersAndSpares;

    private bool IsCoordinator(int server) => server >= FirstCoordinator;

    private bool IsSpare(int server) => server >= _request.Servers && !IsCoordinator(server);

    private int[] ServersWith(Func<NodeProcess?, bool> state)
    {
        lock (_monitor.Gate) return [.. _everStarted.Where(server => !IsCoordinator(server) && state(_processes[server]))];
    }

    private NodeProcess ProcessOf(int server) => _processes[server] ?? throw new InputException($"{Name(server)} is down");

    private string Describe(int server)
    {
        string state = _processes[server] switch
        {
            null => "is down",
            { IsPaused: true } => "is paused",
            { IsReady: false } => "is starting",
            { Status: { } status } => PlainText.Line(status.Text),
            _ => "is up",
        };
        // A removed server may never learn of its removal.
        if (!IsCoordinator(server) && !Members.Contains(server)) state += "; it is not a member";
        var others = _everStarted.Intersect(_network.CutOff(server)).Select(Name).ToList();
        return $"{Name(server)} {state}{(others.Count == 0 ? "" : $"; it is cut off from {string.Join(", ", others)}")}";
    }
}
