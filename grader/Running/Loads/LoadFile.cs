using System.Text.Json;

namespace Labs.Grader.Running;

/// <summary>Writes the figures of a load as JSON, schema <c>labs-run/1</c>.</summary>
internal static class LoadFile
{
    private const string Schema = "labs-run/1";

    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web) { WriteIndented = true, NewLine = "\n" };

    /// <summary>Writes the file.</summary>
    /// <param name="verdict">The exit status for the verdict on the clients' history.</param>
    public static void Write(Stream stream, RunRequest request, LoadPlan plan, LoadResult result, int verdict) =>
        JsonSerializer.Serialize(
            stream,
            new
            {
                Schema,
                Lab = request.Suite.Suite.Lab.Name,
                Submission = request.Submission.Name,
                request.Submission.SourceHash,
                request.Servers,
                request.Clients,
                request.Reads,
                GetsPercent = plan.Gets,
                Seconds = result.Time.TotalSeconds,
                result.Operations,
                result.Record.Unanswered,
                OperationsPerSecond = result.Rate,
                P50Milliseconds = result.Record.Percentile(50).TotalMilliseconds,
                P99Milliseconds = result.Record.Percentile(99).TotalMilliseconds,
                Faults = result.Record.Faults.Select(fault => new
                {
                    Kind = SimulatedFaults.Name(fault.Kind),
                    fault.Servers,
                    fault.HitLeader,
                    AtSeconds = fault.At.TotalSeconds,
                    AwaySeconds = fault.Outage?.TotalSeconds,
                }),
                Changes = result.Record.Changes.Where(change => change.Until is not null).Select(change => new
                {
                    Kind = change.Name,
                    change.Server,
                    change.HitLeader,
                    change.HadFault,
                    Confirmed = change.IsDone,
                    AtSeconds = change.At.TotalSeconds,
                    AwaySeconds = change.Outage.TotalSeconds,
                }),
                LongestAwaySeconds = result.Record.LongestOutage.TotalSeconds,
                History = verdict switch { ExitStatus.Passed => "ok", ExitStatus.PointsLost => "illegal", _ => "unknown" },
                result.Failure,
            },
            Options);
}
