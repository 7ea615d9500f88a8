using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Writes the students' <c>lab.json</c>. It lists no dropped or hidden scenario, but has each part's hidden points.</summary>
internal static class StudentsLabFile
{
    private static readonly JsonDocumentOptions Edited = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    private static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Returns the file for students. If it is changed, it loses its comments, which may be about hidden scenarios.</summary>
    /// <param name="hidden">The scenarios that students don't get.</param>
    public static SourceFile Of(SourceFile file, Suite suite, IReadOnlyList<Scenario> hidden)
    {
        var root = JsonNode.Parse(file.Text(), documentOptions: Edited)!.AsObject();
        var kept = suite.Scenarios.Except(hidden).SelectMany(scenario => scenario.Names).ToHashSet();
        if (root["scenarios"]!.AsArray().RemoveAll(scenario => !kept.Contains((string)scenario!["name"]!)) == 0) return file;
        foreach (var names in root["retiredNames"]?.AsObject().Select(release => release.Value!.AsObject()) ?? [])
        {
            foreach (string name in names.Select(old => old.Key).Except(kept).ToList()) names.Remove(name);
        }

        foreach (var (part, written) in suite.Lab.Parts.Zip(root["parts"]!.AsArray()))
        {
            int points = part.HiddenPoints + hidden.Where(scenario => scenario.Part == part.Name).Sum(scenario => scenario.Points);
            if (points > 0) written!["hiddenPoints"] = points;
        }

        var members = root.Select(member => $"  \"{member.Key}\": {Write(member.Value!)}");
        return file.WithText($"{{\n{string.Join(",\n", members)}\n}}");
    }

    // As in a file that people write, each part and each scenario has one line.
    private static string Write(JsonNode value) => value switch
    {
        JsonArray and [JsonObject, ..] => $"[\n    {string.Join(",\n    ", value.AsArray().Select(OneLine))}\n  ]",
        JsonObject => value.ToJsonString(Readable).ReplaceLineEndings("\n  "),
        _ => OneLine(value),
    };

    private static string OneLine(JsonNode? value) =>
        string.Join(' ', value!.ToJsonString(Readable).Split('\n', StringSplitOptions.TrimEntries));
}
