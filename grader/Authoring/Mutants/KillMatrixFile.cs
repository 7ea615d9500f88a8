using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Labs.Reporting;

namespace Labs.Grader.Authoring;

/// <summary>Writes the result of mutation testing as JSON, for <c>mutants --json</c>: which scenarios detect (<i>kill</i>) which mutants
/// (solutions with a deliberate bug).</summary>
/// <remarks>Instructors' scripts may read this file, and grader/reference/files.md documents it. The members of the anonymous objects below
/// become its JSON names, so renaming a member changes the format.</remarks>
internal static class KillMatrixFile
{
    public const string Schema = "labs-mutants/1";

    private static readonly JsonSerializerOptions Options = new()
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        NewLine = "\n",
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        WriteIndented = true,
    };

    /// <summary>Writes the matrix, with the same bytes for equal matrices.</summary>
    /// <param name="isComplete">False if each mutant ran only until it was killed. Failure rates are meaningless then, so the file leaves
    /// out the counts of trials and the estimates that are based on them.</param>
    public static void Write(Stream stream, string lab, ulong baseSeed, KillMatrix matrix, bool isComplete)
    {
        var file = new
        {
            Schema,
            Lab = lab,
            BaseSeed = Testing.Seeds.Format(baseSeed),
            Killed = matrix.Results.Count - matrix.Survivors.Count,
            Mutants = matrix.Results.Count,
            Survivors = matrix.Survivors.Select(result => result.Mutant.Name),
            // The scenarios that killed no mutant.
            IdleScenarios = matrix.IdleScenarios.Select(scenario => scenario.Name),
            // For each scenario, the trials that it needs to reliably kill the mutants that it detects best.
            TrialsNeeded = isComplete ? matrix.Scenarios.ToDictionary(scenario => scenario.Name, matrix.TrialsNeeded) : null,
            Results = matrix.Results.Select(result => Describe(matrix, result, isComplete)),
        };
        JsonSerializer.Serialize(stream, file, Options);
        stream.WriteByte((byte)'\n');
    }

    private static object Describe(KillMatrix matrix, MutantResult result, bool isComplete) => new
    {
        result.Mutant.Name,
        Title = result.Mutant.Title.Length > 0 ? result.Mutant.Title : null,
        Rule = result.Mutant.Rule.Length > 0 ? result.Mutant.Rule : null,
        // Expect has the kinds of failure that the mutant's file predicts, such as "safety". Kinds has those that occurred.
        result.Mutant.Expect,
        Killed = result.IsDead,
        result.Kinds,
        // A lower bound on the probability that a normal grading takes points from the mutant.
        ChanceOfDeath = isComplete ? decimal.Round((decimal)matrix.ChanceOfDeath(result), 6) : (decimal?)null,
        Scenarios = isComplete ? result.Tests.Select(test => Describe(test, result)) : null,
    };

    private static object Describe(TestResult test, MutantResult result) => new
    {
        test.Name,
        Killed = result.Killers.Contains(test),
        test.Trials,
        test.Failed,
        test.Inconclusive,
    };
}
