using System.Diagnostics;
using Labs.Checking;
using Labs.Checking.Replicas;
using Labs.Grader.Terminal;

namespace Labs.Grader.Running;

/// <summary>Checks that a recorded history of a weakly consistent store keeps the four session guarantees, and prints the verdict with a
/// counterexample.</summary>
/// <remarks>Each client is one session. The guarantees are read your writes, monotonic reads, monotonic writes, and writes follow reads.
/// The output also counts the gets that could have shown a violation, because a history without such gets proves nothing.</remarks>
internal sealed class SessionHistory() : HistoryModel(ServiceModel.Sessions.Name)
{
    protected override int Decide(HistoryText text, UserPath? html, TimeSpan timeLimit, CommandContext context)
    {
        if (html is not null) throw new InputException($"there is no picture of a history of {Name}; leave out --html");
        var file = HistoryFile.Read(text, ServiceModel.Sessions, context.Cancel);
        long start = Stopwatch.GetTimestamp();
        var (anomaly, testedGets) = SessionChecker.Check(file.History.Operations);
        int sessions = file.History.Operations.Select(operation => operation.Client).Distinct().Count();
        string history = $"{file.History.Operations.Count:N0} operations of {sessions:N0} sessions";
        string work = $"gets that could have shown a violation: {testedGets:N0}; {Stopwatch.GetElapsedTime(start).TotalSeconds:N3} s";
        context.Print(anomaly is null
            ? $"OK: {history}, all session guarantees kept; {work}."
            : $"ILLEGAL: {history}, a session guarantee broken; {work}.");
        foreach (string line in anomaly?.Tell(place: operation => $"line {file.Line(operation)}: ") ?? []) context.Print(line);
        return anomaly is null ? ExitStatus.Passed : ExitStatus.PointsLost;
    }
}
