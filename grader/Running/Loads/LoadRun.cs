using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Conducts a load test: starts a submission's servers as real processes, lets clients send operations nonstop, and injects
/// faults.</summary>
/// <remarks>
/// <para>All clients run in one child process, which generates the operations and reports them in batches, on another thread. They go into
/// <paramref name="record"/>, whose history the caller checks for consistency afterwards. The phases are:</para>
/// <list type="number">
/// <item>Start the processes, and wait for a first reply, so that startup is not measured.</item>
/// <item>Order the clients to start, and inject faults for the planned time.</item>
/// <item>End all faults, and order the clients to stop. They finish their operations, and read the stored data back.</item>
/// </list>
/// <para><see cref="RunningService.ThrowIfMachineFault"/> throws if a process died through no fault of the submission. It must be called
/// before a failure is blamed on the submission.</para>
/// </remarks>
/// <param name="update">Updates the displayed progress; called every few milliseconds.</param>
internal sealed class LoadRun(
    RunRequest request, LoadPlan plan, DiskFolder disks, LoadRecord record, Action<string> print, Action update)
{
    private static readonly TimeSpan PollPeriod = 5.Milliseconds();

    // Completes when the clients' process reports that the load is over, or when that process dies.
    private readonly TaskCompletionSource _clientsEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Runs the load.</summary>
    /// <param name="cancel">Aborts the load with an <see cref="OperationCanceledException"/>.</param>
    public LoadResult Run(CancellationToken cancel)
    {
        // The constructor starts the servers and clients, and waits until they are ready. Disposal kills them.
        using var service = new RunningService(request, disks, print, printLeader: _ => { }, OnOperations, cancel);
        if (plan.Faults.Contains(FaultKind.Members)) CheckMemberChangesSupported(service);
        bool isAnswered = AwaitFirstAnswer(service, cancel);
        service.ThrowIfMachineFault();
        // service.Failure says why a process has died by itself, and is null if none has.
        if (!isAnswered)
            return new LoadResult(TimeSpan.Zero, Operations: 0, record, service.Failure ?? $"no operation was answered within {TimeLimits.FirstAnswer.TotalSeconds} s");

        record.Begin();
        // Keys are prefixed with the number of this run, so that they don't collide with keys that earlier runs left on the same disks.
        service.Clients.Send(new NodeOrder(Load: new LoadOrder($"{disks.Number}.", request.Clients, plan.Gets)));
        try
        {
            return Measure(service, cancel);
        }
        catch (OperationCanceledException)
        {
            // Have the clients report their unfinished operations. These may have taken effect, so the history needs them.
            StopClients(service, timeout: TimeSpan.Zero, CancellationToken.None);
            throw;
        }
    }

    // The fault 'members' transfers the leadership and changes the membership, but a submission may lack either command. Refuse the test if
    // it lacks both, and only warn if it lacks one.
    private void CheckMemberChangesSupported(RunningService service)
    {
        // Missing maps each command that the submission lacks to a message for the user.
        string[] reasons =
            [.. new[] { CommandCall.Transfer, CommandCall.Add }.Select(service.Clients.Missing.GetValueOrDefault).OfType<string>()];
        if (reasons.Length == 2) throw new InputException($"the fault 'members' is not possible: {reasons[0]}; {reasons[1]}");
        foreach (string reason in reasons) print($"The fault 'members' is limited, because {reason}.");
    }

    private LoadResult Measure(RunningService service, CancellationToken cancel)
    {
        var faults = new FaultInjector(service, request.Deployment, [.. plan.Faults.Where(kind => kind != FaultKind.Members)], record);
        var members = plan.Faults.Contains(FaultKind.Members) ? new MemberChanger(service, request, record) : null;
        while (record.Elapsed < plan.Duration && !_clientsEnded.Task.IsCompleted)
        {
            cancel.ThrowIfCancellationRequested();
            if (record.WriteError is { } problem) throw new InputException(problem);
            service.ThrowIfMachineFault();
            // Each Step ends or begins a fault or a membership change if one is due. Hit holds the servers that have a fault now.
            faults.Step();
            members?.Step(faults.Hit);
            update();
            Thread.Sleep(PollPeriod);
        }

        var (time, operations) = (record.Elapsed, record.Returned);
        // Restart or resume all servers and heal the network, so that every pending operation can get its answer.
        service.EndFaults();
        // At the end, the clients read each key once more. The key/value workload uses a new key every 200 operations, so these reads take
        // about 1/200 of the load's duration. Allow four times as much, on top of the fixed time for pending operations.
        var limit = TimeLimits.LastAnswers + (plan.Duration / 50);
        bool hasEnded = StopClients(service, limit, cancel);
        service.ThrowIfMachineFault();
        string? failure = service.Failure ?? (hasEnded && record.Unanswered == 0 ? null : DescribeUnanswered(record.Unanswered, limit));
        return new LoadResult(time, operations, record, failure);
    }

    private static string DescribeUnanswered(int unanswered, TimeSpan limit) =>
        $"{unanswered} operations were not answered within {limit.TotalSeconds:0} s after the end of all faults";

    // Sends one operation to find out when the service is up. Returns false if no reply comes in time, or if the client crashes.
    private bool AwaitFirstAnswer(RunningService service, CancellationToken cancel)
    {
        // A ServiceDeployment belongs to a lab that declares its own operations. For other labs, read an arbitrary key.
        var declared = request.Deployment as ServiceDeployment;
        var first = declared?.FirstOperation()
            ?? new Operation(Client: 0, request.Deployment.Model.Kinds.First(kind => kind.IsRead()), Key: "first", Call: 0, Return: null);
        try
        {
            var asked = service.AskAsync(first);
            if (!asked.Wait((int)TimeLimits.FirstAnswer.TotalMilliseconds, cancel)) return false;
            // The declared operations may include no read. This first operation may then have changed the state, so the history needs it.
            if (declared is not null) record.AddBeforeStart(asked.Result);
            return true;
        }
        catch (AggregateException)
        {
            // The task was cancelled because the clients' process has died. service.Failure has the reason.
            return false;
        }
    }

    // Asks the clients to finish within the timeout, after which they report their pending operations as unanswered. Returns false if their
    // process doesn't confirm the end, even with some extra time.
    private bool StopClients(RunningService service, TimeSpan timeout, CancellationToken cancel)
    {
        // If the clients' process has died, as after an exception in a client's code, the load has already ended.
        if (_clientsEnded.Task.IsCompleted) return true;
        service.Clients.Send(new NodeOrder(EndLoad: timeout));
        return _clientsEnded.Task.Wait(timeout + 5.Seconds(), cancel);
    }

    private void OnOperations(IReadOnlyList<Operation> operations, bool hasEnded)
    {
        record.AddOperations(operations);
        if (hasEnded) _clientsEnded.TrySetResult();
    }
}

/// <summary>The load to put on a service.</summary>
/// <param name="Faults">The kinds of faults to inject; empty for none.</param>
/// <param name="History">The file for the clients' history; null for a file beside the servers' disks, kept if the test fails.</param>
/// <param name="Gets">The percentage of gets; null for about half.</param>
internal sealed record LoadPlan(TimeSpan Duration, IReadOnlyList<FaultKind> Faults, UserPath? History, int? Gets = null);

/// <summary>The results of a load, except the verdict on its history.</summary>
/// <param name="Time">How long the load ran, without the final reads; zero if the service never answered.</param>
/// <param name="Operations">The number of operations that returned in that time.</param>
/// <param name="Failure">Why the run failed regardless of its history, such as a crashed server; null if it did not.</param>
internal sealed record LoadResult(TimeSpan Time, int Operations, LoadRecord Record, string? Failure)
{
    /// <summary>The throughput, in operations per second.</summary>
    public double Rate => Time > TimeSpan.Zero ? Operations / Time.TotalSeconds : 0;
}
