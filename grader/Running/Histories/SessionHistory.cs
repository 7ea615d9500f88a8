using System.Diagnostics;
using Labs.Checking;
using Labs.Checking.Replicas;
using Labs.Grader.Terminal;

namespace Labs.Grader.Running;

/// <summary>Reads and writes on a replicated store, which must keep the four session guarantees.</summary>
internal sealed class SessionHistory() : HistoryModel(ServiceModel.Sessions.Name)
{
    protected override int Decide(HistoryText text, UserPath? html, TimeSpan timeLimit, CommandContext context)
    {
        if (html is not null) throw new InputException($"there is no picture of a history of {Name}; leave out --html");
        var file = HistoryFile.Read(text, ServiceModel.Sessions, context.Cancel);
        long start = Stopwatch.GetTimestamp();
        var (anomaly, tested) = SessionChecker.Check(file.History.Operations);
        int sessions = file.History.Operations.Select(operation => operation.Client).Distinct().Count();
        string history = $"{file.History.Operations.Count:N0} operations of {sessions:N0} sessions";
        string work = $"gets that could have shown a violation: {tested:N0}; {Stopwatch.GetElapsedTime(start).TotalSeconds:N3} s";
        context.Print(anomaly is null
            ? $"OK: {history}, all session guarantees kept; {work}."
            : $"ILLEGAL: {history}, a session guarantee broken; {work}.");
        foreach (string line in anomaly?.Tell(operation => $"line {file.Line(operation)}: ") ?? []) context.Print(line);
        return anomaly is null ? ExitStatus.Passed : ExitStatus.PointsLost;
    }
}
