using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Runs a service under load, and injects faults.</summary>
/// <param name="update">Updates the displayed progress; called every few milliseconds.</param>
internal sealed class LoadRun(
    RunRequest request, LoadPlan plan, DiskFolder disks, LoadRecord record, Action<string> print, Action update)
{
    private static readonly TimeSpan Step = 5.Milliseconds();

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Runs the load.</summary>
    /// <param name="cancel">Ends the load early.</param>
    public LoadResult Run(CancellationToken cancel)
    {
        using var service = new RunningService(request, disks, print, _ => { }, Receive, cancel);
        if (plan.Faults.Contains(FaultKind.Members)) CheckChanges(service);
        bool isAnswered = AwaitFirstAnswer(service, cancel);
        service.CheckMachine();
        if (!isAnswered)
            return new LoadResult(TimeSpan.Zero, 0, record, service.Failure ?? $"no operation was answered within {TimeLimits.FirstAnswer.TotalSeconds} s");

        record.Begin();
        service.Clients.Send(new NodeOrder(Load: new LoadOrder($"{disks.Number}.", request.Clients, plan.Gets)));
        try
        {
            return Measure(service, cancel);
        }
        catch (OperationCanceledException)
        {
            // The history also needs the unfinished operations.
            End(service, TimeSpan.Zero, CancellationToken.None);
            throw;
        }
    }

    // The load goes on if the submission can make at least one kind of change.
    private void CheckChanges(RunningService service)
    {
        string[] reasons =
            [.. new[] { CommandCall.Transfer, CommandCall.Add }.Select(service.Clients.Missing.GetValueOrDefault).OfType<string>()];
        if (reasons.Length == 2) throw new InputException($"the fault 'members' is not possible: {reasons[0]}; {reasons[1]}");
        foreach (string reason in reasons) print($"The fault 'members' is limited, because {reason}.");
    }

    private LoadResult Measure(RunningService service, CancellationToken cancel)
    {
        var faults = new FaultInjector(service, request.Deployment, [.. plan.Faults.Where(kind => kind != FaultKind.Members)], record);
        var members = plan.Faults.Contains(FaultKind.Members) ? new MemberChanger(service, request, record) : null;
        while (record.Elapsed < plan.Duration && !_ended.Task.IsCompleted)
        {
            cancel.ThrowIfCancellationRequested();
            if (record.Problem is { } problem) throw new InputException(problem);
            service.CheckMachine();
            faults.Step();
            members?.Step(faults.Hit);
            update();
            Thread.Sleep(Step);
        }

        var (time, operations) = (record.Elapsed, record.Returned);
        service.EndFaults();
        // At the end, clients read each key once more. At the rate of the load, this takes a 200th of its duration.
        var limit = TimeLimits.LastAnswers + (plan.Duration / 50);
        bool hasEnded = End(service, limit, cancel);
        service.CheckMachine();
        string? failure = service.Failure ?? (hasEnded && record.Unanswered == 0 ? null : DescribeUnanswered(record.Unanswered, limit));
        return new LoadResult(time, operations, record, failure);
    }

    private static string DescribeUnanswered(int unanswered, TimeSpan limit) =>
        $"{unanswered} operations were not answered within {limit.TotalSeconds:0} s after the end of all faults";

    private bool AwaitFirstAnswer(RunningService service, CancellationToken cancel)
    {
        var declared = request.Deployment as ServiceDeployment;
        var first = declared?.FirstOperation()
            ?? new Operation(0, request.Deployment.Model.Kinds.First(kind => kind.IsRead()), "first", 0, null);
        try
        {
            var asked = service.AskAsync(first);
            if (!asked.Wait((int)TimeLimits.FirstAnswer.TotalMilliseconds, cancel)) return false;
            // A declared service may have no operation that leaves its state alone.
            if (declared is not null) record.AddBeforeStart(asked.Result);
            return true;
        }
        catch (AggregateException)
        {
            // The client has crashed, and the service reports the reason.
            return false;
        }
    }

    private bool End(RunningService service, TimeSpan timeout, CancellationToken cancel)
    {
        // A client whose code has thrown has already ended the load.
        if (_ended.Task.IsCompleted) return true;
        service.Clients.Send(new NodeOrder(EndLoad: timeout));
        return _ended.Task.Wait(timeout + 5.Seconds(), cancel);
    }

    private void Receive(IReadOnlyList<Operation> operations, bool hasEnded)
    {
        record.AddOperations(operations);
        if (hasEnded) _ended.TrySetResult();
    }
}

/// <summary>The load to put on a service.</summary>
/// <param name="Faults">The kinds of faults to inject; empty for none.</param>
/// <param name="History">The file for the history; null to keep it only if it shows an error.</param>
/// <param name="Gets">The percentage of gets; null for about half.</param>
internal sealed record LoadPlan(TimeSpan Duration, IReadOnlyList<FaultKind> Faults, UserPath? History, int? Gets = null);

/// <summary>The results of a load, except the verdict on its history.</summary>
/// <param name="Operations">The number of operations that returned in that time.</param>
/// <param name="Failure">The reason why the run failed apart from its history; null if it did not.</param>
internal sealed record LoadResult(TimeSpan Time, int Operations, LoadRecord Record, string? Failure)
{
    public double Rate => Time > TimeSpan.Zero ? Operations / Time.TotalSeconds : 0;
}
