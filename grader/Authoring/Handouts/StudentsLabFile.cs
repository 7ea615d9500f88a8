using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Produces the students' version of a lab's <c>lab.json</c>, which lists the lab's parts and scenarios.</summary>
/// <remarks>
/// <para>The file has the form <c>{ "parts": [{ "name": "A", ... }], "scenarios": [{ "name": "...", "points": 1, ... }], ... }</c>.</para>
/// <para>The students' version must not name the hidden scenarios, which only the instructor's grade runs, or the scenarios of parts that
/// the course has dropped. A student's grade should still show how many points it couldn't cover. So each part gets the total of its hidden
/// scenarios as <c>hiddenPoints</c>.</para>
/// </remarks>
internal static class StudentsLabFile
{
    private static readonly JsonDocumentOptions LenientParsing =
        new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    private static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Returns the students' version of the file, which is the original if no scenario has to be removed.</summary>
    /// <remarks>A rewritten file loses its comments. That is intended, because they may be about hidden scenarios.</remarks>
    /// <param name="suite">The instructor's suite, which includes the hidden scenarios but not those of dropped parts.</param>
    /// <param name="hidden">The scenarios that students don't get.</param>
    public static SourceFile Create(SourceFile file, Suite suite, IReadOnlyList<Scenario> hidden)
    {
        var root = JsonNode.Parse(file.Text(), documentOptions: LenientParsing)!.AsObject();
        // Names has a scenario's current name and the names that it had in earlier releases.
        var keptNames = suite.Scenarios.Except(hidden).SelectMany(scenario => scenario.Names).ToHashSet();
        if (root["scenarios"]!.AsArray().RemoveAll(scenario => !keptNames.Contains((string)scenario!["name"]!)) == 0) return file;
        // The old names of the removed scenarios must go too. "retiredNames" has the form { RELEASE: { OLD_NAME: CURRENT_NAME } }.
        foreach (var names in root["retiredNames"]?.AsObject().Select(release => release.Value!.AsObject()) ?? [])
        {
            foreach (string name in names.Select(entry => entry.Key).Except(keptNames).ToList()) names.Remove(name);
        }

        // suite.Lab was parsed from this file, so both lists have the parts in the same order.
        foreach (var (part, partJson) in suite.Lab.Parts.Zip(root["parts"]!.AsArray()))
        {
            // HiddenPoints is nonzero only if the input is itself a students' version.
            int points = part.HiddenPoints + hidden.Where(scenario => scenario.Part == part.Name).Sum(scenario => scenario.Points);
            if (points > 0) partJson!["hiddenPoints"] = points;
        }

        var members = root.Select(member => $"  \"{member.Key}\": {Write(member.Value!)}");
        return file.WithText($"{{\n{string.Join(",\n", members)}\n}}");
    }

    // Formats the value of a top-level member like a handwritten lab.json, with one line for each part and each scenario.
    private static string Write(JsonNode value) => value switch
    {
        JsonArray and [JsonObject, ..] => $"[\n    {string.Join(",\n    ", value.AsArray().Select(OneLine))}\n  ]",
        JsonObject => value.ToJsonString(Readable).ReplaceLineEndings("\n  "),
        _ => OneLine(value),
    };

    private static string OneLine(JsonNode? value) =>
        string.Join(' ', value!.ToJsonString(Readable).Split('\n', StringSplitOptions.TrimEntries));
}
