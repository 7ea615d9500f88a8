using Labs.Checking;
using Labs.Reporting;
using Labs.Runtime;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Starts the processes of a service for <c>labs run</c>, reports their state, and injects faults into them.</summary>
/// <remarks>
/// <para><c>labs run</c> runs a submission outside the simulator. Each server is a real process with a real disk and real connections, and
/// all clients share one more process. The faults are kills, pauses and network cuts.</para>
/// <para>Servers are identified by number, from 0. First come the group's initial members. Then come the <i>spares</i>, which can join the
/// group later and are started on demand. Last come the <i>coordinators</i>, such as a view service, which are never killed.</para>
/// <para>A server's process is null while the server is down. A new process has <i>started</i> once it runs in its sandbox, and is
/// <i>ready</i> once the student's constructors have returned. A process that ends by itself sets <see cref="Failure"/>.</para>
/// <para>Each process sends reports, such as its status, which arrive on a thread of their own. So all members are thread-safe, and must
/// read or change the state of processes only under the lock <c>_monitor.Gate</c>. The lock is reentrant, and is released while waiting for
/// the start or for a cut.</para>
/// <para>The neighbouring folders hold the rest of <c>labs run</c>. <c>Nodes</c> has the code inside the processes. <c>Loads</c> generates
/// operations and faults, <c>Prompts</c> lets a user type them, <c>Jobs</c> runs batch jobs, and <c>Histories</c> checks operations.</para>
/// </remarks>
internal sealed class RunningService : IRealServers, IDisposable
{
    private readonly RunRequest _request;
    private readonly ServerNumbers _numbers;
    private readonly ServiceMonitor _monitor;
    private readonly ServiceServers _servers;
    private readonly ServiceNetwork _network;

    /// <summary>Starts all processes and waits until they are ready.</summary>
    /// <param name="print">Receives messages about the run, one line at a time.</param>
    /// <param name="printLeader">Receives a line of text about each new leader.</param>
    /// <param name="ended">Receives the operations of a load test, in which the clients generate operations themselves. They come in
    /// batches, one call at a time. The second argument is whether the load test has ended.</param>
    /// <exception cref="InputException">The submission can't run.</exception>
    public RunningService(
        RunRequest request,
        DiskFolder disks,
        Action<string> print,
        Action<string> printLeader,
        Action<IReadOnlyList<Operation>, bool> ended,
        CancellationToken cancel)
    {
        _request = request;
        _numbers = new ServerNumbers(request);
        _monitor = new ServiceMonitor(print);
        var config = CreateSharedConfig(request, _numbers.Addresses);
        _servers = new ServiceServers(config, _numbers, disks, _monitor, printLeader);
        _network = new ServiceNetwork(_numbers.Addresses, _servers.Processes, _monitor);
        Clients = new ServiceClients(config, request.Clients, _monitor, ended);
        try
        {
            StartAll(disks, cancel);
            // Require throws if the submission lacks the read mode. The clients' process reports what is missing before it is ready.
            foreach (string mode in request.Required) Clients.Require(mode);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Why a process has ended without being killed by this class; null if none has. Only the first reason is kept.</summary>
    public string? Failure => _monitor.Failure;

    public ServiceClients Clients { get; }

    /// <summary>The group's members according to the latest leader, or the initial members if no leader has reported any.</summary>
    public IReadOnlyList<int> Members
    {
        get
        {
            lock (_monitor.Gate)
                return _servers.LastLeader is { Members: [_, ..] members } ? members : [.. Enumerable.Range(0, _request.Servers)];
        }
    }

    // Spares count only if the submission supports the optional command that adds a member. Otherwise it is not even told of the spares.
    private int UsableServerCount => Clients.Missing.ContainsKey(CommandCall.Add) ? _request.Servers : _request.ServersAndSpares;

    /// <summary>The numbers of all servers, up or down, without the coordinators and the spares that have never run.</summary>
    public IReadOnlyList<int> Servers => ServersWith(_ => true);

    /// <summary>The servers that are ready and not paused.</summary>
    public IReadOnlyList<int> Working => ServersWith(process => process is { IsReady: true, IsPaused: false });

    public IReadOnlyList<int> Paused => ServersWith(process => process is { IsPaused: true });

    public IReadOnlyList<int> Down => ServersWith(process => process is null);

    /// <summary>The working servers that consider themselves the leader or primary. There can be several, as during a partition.</summary>
    public IReadOnlyList<int> Leaders =>
        ServersWith(process => process is { IsReady: true, IsPaused: false, Status.IsLeader: true });

    /// <summary>The last status that a server has reported; null while it starts or is down.</summary>
    public ServerStatus? StatusOf(int server)
    {
        lock (_monitor.Gate) return _servers.Processes[server]?.Status;
    }

    /// <summary>Throws if a process has ended through the machine's fault, as when the operating system kills it.</summary>
    /// <remarks>Such a run says nothing about the submission.</remarks>
    /// <exception cref="GraderException">The machine has ended a process.</exception>
    public void ThrowIfMachineFault()
    {
        if (_monitor.MachineFault is { } fault) throw new GraderException(fault);
    }

    /// <summary>Returns the output of the user's <c>status</c> command: each server's state, and the members if they can change.</summary>
    public IReadOnlyList<string> Describe()
    {
        lock (_monitor.Gate)
        {
            string[] members = UsableServerCount > _request.Servers ? [$"the members are {string.Join(", ", Members)}"] : [];
            return [.. _servers.EverStarted.Select(Describe), .. members];
        }
    }

    /// <summary>Whether a server has a process, even one that is starting or paused.</summary>
    public bool IsUp(int server)
    {
        lock (_monitor.Gate) return _servers.Processes[server] is not null;
    }

    /// <summary>Turns what the user has typed, a server's number or a coordinator's name, into a server number.</summary>
    /// <exception cref="InputException">There is no such server.</exception>
    public int Find(string name) => _numbers.Find(name, UsableServerCount);

    // ---- Faults --------------------------------------------------------------------------------------------------------------

    /// <summary>Kills servers, but keeps their disks.</summary>
    /// <exception cref="InputException">A server is already down.</exception>
    public void Kill(params IReadOnlyList<int> servers)
    {
        // Coordinators have the highest numbers, so if the list contains any, Max names one of them.
        if (servers.Any(_numbers.IsCoordinator))
            throw new InputException($"{_numbers.Name(servers.Max())} can't be killed, because the service depends on it; pause it or cut its connections");
        NodeProcess[] killed;
        lock (_monitor.Gate) killed = _servers.Kill(servers);
        // So far the processes have only been sent the signal. Dispose waits for them to exit, so it runs outside the lock.
        foreach (var process in killed) process.Dispose();
    }

    /// <summary>Restarts servers from their disks, and doesn't wait until they are ready.</summary>
    /// <exception cref="InputException">A server is already up.</exception>
    public void Start(params IReadOnlyList<int> servers)
    {
        lock (_monitor.Gate)
        {
            foreach (int server in servers)
            {
                if (_servers.Processes[server] is not null) throw new InputException($"{_numbers.Name(server)} is already running");
                StartProcess(server);
            }
        }
    }

    /// <summary>Starts the spares that have never run.</summary>
    public void StartSpares()
    {
        lock (_monitor.Gate) Start([.. Enumerable.Range(0, UsableServerCount).Except(_servers.EverStarted)]);
    }

    /// <summary>Pauses servers, which don't notice it.</summary>
    /// <exception cref="InputException">A server is down or already paused.</exception>
    public void Pause(params IReadOnlyList<int> servers)
    {
        lock (_monitor.Gate)
        {
            foreach (int server in servers)
            {
                if (_servers.ProcessOf(server).IsPaused) throw new InputException($"{_numbers.Name(server)} is already paused");
            }

            foreach (int server in servers) _servers.ProcessOf(server).Pause();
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
                if (!_servers.ProcessOf(server).IsPaused) throw new InputException($"{_numbers.Name(server)} is not paused");
                _servers.ProcessOf(server).Resume();
            }
        }
    }

    /// <summary>Drops all messages between two servers, in both directions. Earlier cuts stay in effect.</summary>
    public void Cut(int one, int other) => _network.Cut([(one, other)]);

    /// <summary>Drops all messages between the servers of each pair, and restores all other links.</summary>
    public void CutOnly(IReadOnlyCollection<(int One, int Other)> pairs) => _network.Cut(pairs, endsOthers: true);

    /// <summary>Cuts each of these servers off from every other server and coordinator; clients still reach it.</summary>
    public void Isolate(params IReadOnlyList<int> servers) => _network.Cut(
        from server in servers
        from other in _numbers.All
        where other != server && (other < UsableServerCount || _numbers.IsCoordinator(other))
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
                if (_servers.Processes[server] is not { } process) StartProcess(server);
                else if (process.IsPaused) process.Resume();
            }
        }
    }

    /// <summary>Ends all faults, so that every server is up and connected.</summary>
    public void EndFaults()
    {
        Heal();
        lock (_monitor.Gate) Restore([.. _servers.EverStarted]);
    }

    /// <summary>Performs an operation with any idle client, and waits for the service's answer.</summary>
    public Task<Operation> AskAsync(Operation operation) => Clients.AskAsync(operation);

    public void Dispose()
    {
        NodeProcess[] all;
        lock (_monitor.Gate)
        {
            // From now on, reports are ignored, so the kills below don't count as failures.
            _monitor.IsOver = true;
            all = [.. _servers.Processes.Append(Clients.Process).OfType<NodeProcess>()];
            foreach (var process in all) process.Kill();
        }

        foreach (var process in all) process.Dispose();
    }

    // ---- Starting ------------------------------------------------------------------------------------------------------------

    // Returns the settings that all processes have in common: the lab's suite, the submission's assemblies (Images), each address's port,
    // and a new secret key for this run.
    private static NodeConfig CreateSharedConfig(RunRequest request, string[] serverAddresses)
    {
        // If the members can change, add one client, which a load test uses for those changes alone.
        var clientAddresses = Enumerable.Range(0, request.Clients + (request.Spares > 0 ? 1 : 0)).Select(ClientMain.Address);
        // Each server gets a port, and all clients share the last one.
        var freePorts = LoopbackPorts.Find(serverAddresses.Length + 1);
        var ports = serverAddresses.Zip(freePorts).Concat(clientAddresses.Select(client => (client, freePorts[^1]))).ToDictionary();
        return new NodeConfig(request.Submission.Job.Suite, request.Submission.Job.Images, ports, NodeConfig.NewKey())
        {
            Options = new ServiceOptions(request.Servers, request.Reads),
        };
    }

    private void StartAll(DiskFolder disks, CancellationToken cancel)
    {
        lock (_monitor.Gate)
        {
            foreach (int server in _numbers.All)
            {
                // A spare with a disk may have become a member in an earlier run.
                if (!_numbers.IsSpare(server) || disks.Has(_numbers.Addresses[server])) StartProcess(server);
            }

            Clients.Start();
            WaitUntilReady(cancel);
            ThrowIfMachineFault();
            if (Failure is { } failure) throw new InputException(failure);
            // From now on, the monitor prints each failure.
            _monitor.HasStarted = true;
        }
    }

    // Waits until all processes are ready, or one has failed. A timeout is blamed on the submission only if all processes have started,
    // because then only the loading and the constructors of the student's code remained.
    private void WaitUntilReady(CancellationToken cancel)
    {
        var limit = TimeLimits.ServerStart;
        bool isInTime = _monitor.WaitUntil(() => Failure is not null || AllProcesses(process => process.IsReady), limit, cancel);
        if (isInTime) return;
        string timeoutMessage = $"the servers did not start within {limit.TotalSeconds} s";
        throw AllProcesses(process => process.HasStarted)
            ? new InputException(timeoutMessage)
            : new GraderException($"{timeoutMessage}. This is not the submission's fault; the machine may be overloaded");
    }

    private bool AllProcesses(Func<NodeProcess, bool> predicate) => _servers.EverStarted
        .Select(server => _servers.Processes[server]).Append(Clients.Process)
        .All(process => process is not null && predicate(process));

    // Network cuts outlast a restart, so the new process is told which peers it must not reach.
    private void StartProcess(int server) => _servers.Start(server, _network.AddressesCutOff(server));

    // ---- States --------------------------------------------------------------------------------------------------------------

    // Leaves out the coordinators, and the spares that have never run.
    private int[] ServersWith(Func<NodeProcess?, bool> predicate)
    {
        lock (_monitor.Gate)
            return [.. _servers.EverStarted.Where(server => !_numbers.IsCoordinator(server) && predicate(_servers.Processes[server]))];
    }

    private string Describe(int server)
    {
        string state = _servers.Processes[server] switch
        {
            null => "is down",
            { IsPaused: true } => "is paused",
            { IsReady: false } => "is starting",
            { Status: { } status } => PlainText.Line(status.Text),
            _ => "is up",
        };
        // The server's own status can't be relied on for this, because a removed server may never learn of its removal.
        if (!_numbers.IsCoordinator(server) && !Members.Contains(server)) state += "; it is not a member";
        var unreachable = _servers.EverStarted.Intersect(_network.CutOff(server)).Select(_numbers.Name).ToList();
        return $"{_numbers.Name(server)} {state}{(unreachable.Count == 0 ? "" : $"; it is cut off from {string.Join(", ", unreachable)}")}";
    }
}
