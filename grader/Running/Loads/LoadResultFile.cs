using System.Text.Json;

namespace Labs.Grader.Running;

/// <summary>Writes the results of a load test (throughput, latencies and outages) as JSON, for <c>labs run --json</c>.</summary>
/// <remarks>Users' scripts read this file, so the member names below, in camel case, are a public format. Many are inferred from a
/// property, as with <c>fault.HitLeader</c>, so renaming that property changes the format too. The format is documented under "Figures of a
/// load test" in <c>grader/reference/files.md</c>. In these names, "away" means an outage: a time in which clients got no
/// service.</remarks>
internal static class LoadResultFile
{
    private const string Schema = "labs-run/1";

    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web) { WriteIndented = true, NewLine = "\n" };

    /// <summary>Writes the results as one JSON object.</summary>
    /// <param name="verdict">The <see cref="ExitStatus"/> of the consistency check of the clients' history. <c>PointsLost</c> means that
    /// the history is illegal.</param>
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
                    // Null if the service never answered after the fault.
                    AwaySeconds = fault.Outage?.TotalSeconds,
                }),
                // Membership changes and leadership transfers. Until is null for a change that was still running when the load ended.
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
