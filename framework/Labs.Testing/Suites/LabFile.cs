using System.Reflection;
using System.Text.Json;

namespace Labs.Testing;

/// <summary>Parses a <c>lab.json</c>. Missing, unknown and duplicate members are errors.</summary>
internal sealed partial class LabFile
{
    public const int TrialsMax = 100_000;

    private const int BytesMax = 1024 * 1024;
    private const int PointsMax = 1000;
    private const int MillisecondsMax = 30_000;
    private const string OwnedByDefault = "src/**/*.cs";

    private readonly string _path;
    private readonly JsonSource _source;
    private readonly HashSet<string> _scenarioNames = [];
    private string? _retiredNameError;

    private LabFile(string path, JsonSource source) => (_path, _source) = (path, source);

    /// <summary>Returns the path of a suite's <c>lab.json</c>: the nearest one in the folder of its assembly or above. If there is none,
    /// it returns the path in that folder, for the error message.</summary>
    public static string PathOf(Assembly suite)
    {
        string folder = Path.GetDirectoryName(suite.Location) ?? "";
        return Repository.FindAbove(folder, Testing.Lab.FileName) ?? Path.Combine(folder, Testing.Lab.FileName);
    }

    /// <summary>Reads the file's text. Without a byte order mark it is UTF-8 or, if that is invalid, Windows-1252.</summary>
    /// <exception cref="LabException">The file is too large, or can't be read.</exception>
    public static string ReadText(string path, string kind, string? shownPath = null)
    {
        try
        {
            using var file = File.OpenRead(path);
            return ReadText(file, shownPath ?? path, kind);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new LabException($"{shownPath ?? path} can't be read: {error.Message}");
        }
    }

    /// <inheritdoc cref="ReadText(string, string, string)"/>
    public static string ReadText(Stream file, string path, string kind)
    {
        byte[] bytes = new byte[file.CanSeek && file.Length < BytesMax ? file.Length + 1 : BytesMax + 1];
        int length = file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        if (length > BytesMax)
            throw new LabException($"{path} is larger than 1 MB, the limit for {kind}; check that it is the right file.");
        using var reader = new StreamReader(new MemoryStream(bytes, 0, length));
        string text = reader.ReadToEnd();
        // The reader replaces invalid bytes with U+FFFD. Zeros come from UTF-16 without a byte order mark.
        if (text.AsSpan().IndexOfAny('\uFFFD', '\0') is >= 0 and var at)
            throw new LabException($"{path}, line {text.AsSpan(0, at).Count('\n') + 1}: the text is not valid UTF-8; save the file as UTF-8.");
        return text;
    }

    public static Lab Read(string json, string path) => Read(json, path, (file, root) => file.Lab(root));

    private static T Read<T>(string json, string path, Func<LabFile, JsonElement, T> read)
    {
        try
        {
            using var source = new JsonSource(json);
            return read(new LabFile(path, source), source.Root);
        }
        catch (JsonException error)
        {
            // The parser's own position counts from 0.
            string cause = string.IsNullOrWhiteSpace(json) ? "The file is empty." : error.Message.Split(" LineNumber: ")[0];
            throw new LabException($"{path}, line {error.LineNumber + 1}: this is not valid JSON: {cause}");
        }
    }

    private Lab Lab(JsonElement root)
    {
        Check(
            root,
            "",
            ["name", "title", "assembly", "parts", "scenarios"],
            [
                "owns", "buildsOn", "models", "withModel", "trialMilliseconds", "retiredNames", "demands", "searchesSince", "releaseHidden",
                "optIn",
            ]);
        HashSet<string> parts = [];
        string[] below = Items(root, "", "buildsOn", TextOf);
        string? release = root.TryGetProperty("releaseHidden", out var given) ? HiddenRelease(given) : null;
        return new Lab(
            Text(root, "", "name"),
            Text(root, "", "title"),
            Text(root, "", "assembly"),
            Has(root, "owns") ? Owned(root) : [OwnedByDefault],
            below,
            Items(root, "", "parts", (item, at) => Part(item, at, parts, below)),
            WithRetiredNames(root, Items(root, "", "scenarios", Scenario)))
        {
            Models = Among(root, "models", "buildsOn"),
            WithModel = Among(root, "withModel", "models"),
            TrialCost = Has(root, "trialMilliseconds")
                ? TimeSpan.FromMilliseconds(Number(root, "", "trialMilliseconds", 1, MillisecondsMax))
                : null,
            Demands = Items(root, "", "demands", TextOf),
            SearchesSince = root.TryGetProperty("searchesSince", out var since) ? Version(since, "searchesSince") : null,
            ReportsHidden = release is not null,
            HandsOutHidden = release == "all",
            IsOptIn = Flag(root, "optIn") ?? false,
            RetiredNameError = _retiredNameError,
        };
    }

    private string[] Owned(JsonElement root) => Items(root, "", "owns", TextOf) is [_, ..] patterns
        ? patterns
        : throw Wrong(root.GetProperty("owns"), "owns", "is an empty list", $"write a pattern such as \"{OwnedByDefault}\", or remove it");

    private string HiddenRelease(JsonElement value) =>
        value.ValueKind == JsonValueKind.String && value.GetString() is ("reports" or "all") and var text
            ? text
            : throw Wrong(value, "releaseHidden", $"is {JsonSource.Show(value)}", "write \"reports\" or \"all\", or remove it");

    private string Version(JsonElement value, string at) => TextOf(value, at) is var text && Release.IsVersion(text)
        ? text
        : throw Wrong(value, at, "is not a release", "write a version such as 1.3.0");

    private LabPart Part(JsonElement item, string at, HashSet<string> seen, string[] below)
    {
        Check(item, at, ["name", "title"], ["needs", "hiddenPoints"]);
        string name = Text(item, at, "name");
        if (name is not [>= 'A' and <= 'Z'])
            throw Wrong(item.GetProperty("name"), $"{at}.name", $"is \"{name}\"", "write one capital letter");
        if (!seen.Add(name))
            throw Wrong(item, "parts", $"has \"{name}\" twice", "keep one");
        return new LabPart(name, Text(item, at, "title"))
        {
            Needs = Has(item, "needs") ? Items(item, at, "needs", (need, place) => Need(need, place, below)) : null,
            HiddenPoints = Has(item, "hiddenPoints") ? Number(item, at, "hiddenPoints", 0, PointsMax * PointsMax) : 0,
        };
    }

    private string Need(JsonElement value, string at, string[] below) => TextOf(value, at).Split('/') switch
    {
        [[>= 'A' and <= 'Z'] part] => part,
        [var lab, [>= 'A' and <= 'Z'] part] when below.Contains(lab) => $"{lab}/{part}",
        _ => throw Wrong(value, at, $"is {JsonSource.Show(value)}", "write a part's letter, or LAB/LETTER for a lab in buildsOn"),
    };

    private LabScenario Scenario(JsonElement item, string at)
    {
        Check(item, at, ["name", "points", "trials"], ["tolerance", "formerNames", "hidden"]);
        var tolerance = Tolerance.Default;
        if (item.TryGetProperty("tolerance", out var given)
            && !(given.ValueKind == JsonValueKind.String && Tolerance.TryParse(given.GetString() ?? "", out tolerance)))
        {
            throw Wrong(
                given, $"{at}.tolerance", $"is {JsonSource.Show(given)}", "write a fraction below 1 as a string, such as \"1/100\"");
        }

        string name = NewName(item.GetProperty("name"), $"{at}.name");
        return new LabScenario(name, Number(item, at, "points", 0, PointsMax), Number(item, at, "trials", 1, TrialsMax), tolerance)
        {
            FormerNames = Items(item, at, "formerNames", NewName),
            IsHidden = item.TryGetProperty("hidden", out var hidden) && Boolean(hidden, $"{at}.hidden"),
        };
    }

    private string[] Among(JsonElement root, string name, string all) => Items(root, "", name, (value, at) =>
        TextOf(value, at) is var lab && Items(root, "", all, TextOf).Contains(lab)
            ? lab
            : throw Wrong(value, at, $"is \"{lab}\"", $"write a lab that {all} lists, or remove it"));

    private string NewName(JsonElement value, string at)
    {
        string name = TextOf(value, at);
        return _scenarioNames.Add(name) ? name : throw Wrong(value, "scenarios", $"has \"{name}\" twice", "keep one");
    }

    private LabScenario[] WithRetiredNames(JsonElement root, LabScenario[] scenarios)
    {
        if (!root.TryGetProperty("retiredNames", out var releases))
            return scenarios;
        var places = scenarios.Index().SelectMany(one => one.Item.Names.Select(name => (name, one.Index))).ToDictionary();
        List<(int Place, RetiredName Name)> retired = [];
        foreach (var release in Members(releases, "retiredNames"))
        {
            string at = $"retiredNames.{release.Name}";
            if (!Release.IsVersion(release.Name))
                throw Wrong(release.Value, at, "is not a release", "write a version such as 1.0.0");
            foreach (var old in Members(release.Value, at))
            {
                if (!places.TryGetValue(TextOf(old.Value, $"{at}.{old.Name}"), out int place))
                {
                    const string Fix = "write the scenario's name, or remove the line";
                    _retiredNameError ??= Wrong(old.Value, $"{at}.{old.Name}", "names no scenario", Fix).Message;
                    continue;
                }

                if (!_scenarioNames.Add(old.Name))
                    throw Wrong(old.Value, $"{at}.{old.Name}", "is a name that a scenario already has", "remove the line");
                retired.Add((place, new RetiredName(old.Name, release.Name)));
            }
        }

        var names = retired.ToLookup(one => one.Place, one => one.Name);
        return [.. scenarios.Select((scenario, i) => names.Contains(i) ? scenario with { RetiredNames = [.. names[i]] } : scenario)];
    }

    private void Check(JsonElement item, string at, string[] needed, string[] allowed)
    {
        string[] known = [.. needed, .. allowed];
        foreach (var member in Members(item, at))
        {
            if (!known.Contains(member.Name))
                throw Wrong(member.Value, Join(at, member.Name), "is not known", $"members are {string.Join(", ", known)}");
        }

        if (needed.FirstOrDefault(name => !Has(item, name)) is { } missing)
            throw Wrong(item, Join(at, missing), "is missing", "add it");
    }

    private IEnumerable<JsonProperty> Members(JsonElement item, string at)
    {
        if (item.ValueKind != JsonValueKind.Object)
            throw Wrong(item, at.Length == 0 ? "the file" : at, $"is {Kind(item)}", "write an object");
        var seen = new HashSet<string>();
        foreach (var member in item.EnumerateObject())
            yield return seen.Add(member.Name) ? member : throw Wrong(member.Value, Join(at, member.Name), "appears twice", "keep one");
    }

    private string Text(JsonElement item, string at, string name) => TextOf(item.GetProperty(name), Join(at, name));

    private string TextOf(JsonElement value, string at) =>
        value.ValueKind == JsonValueKind.String && value.GetString() is { Length: > 0 } text
            ? text
            : throw Wrong(value, at, $"is {Kind(value)}", "write a string that is not empty");

    private bool Boolean(JsonElement value, string at) => value.ValueKind is JsonValueKind.True or JsonValueKind.False
        ? value.GetBoolean()
        : throw Wrong(value, at, $"is {JsonSource.Show(value)}", "write true or false, without quotation marks");

    private bool? Flag(JsonElement root, string name) => Has(root, name) ? Boolean(root.GetProperty(name), name) : null;

    private int Number(JsonElement item, string at, string name, int min, int max)
    {
        var value = item.GetProperty(name);
        return value.ValueKind == JsonValueKind.Number && value.TryGetInt32(out int number) && number >= min && number <= max
            ? number
            : throw Wrong(value, Join(at, name), $"is {JsonSource.Show(value)}", $"write a whole number from {min} to {max}");
    }

    /// <summary>Reads a list, which is empty if the member is missing.</summary>
    private T[] Items<T>(JsonElement item, string at, string name, Func<JsonElement, string, T> read)
    {
        if (!item.TryGetProperty(name, out var array))
            return [];
        if (array.ValueKind != JsonValueKind.Array)
            throw Wrong(array, Join(at, name), $"is {Kind(array)}", "write a list");
        return [.. array.EnumerateArray().Select((element, i) => read(element, $"{Join(at, name)}[{i}]"))];
    }

    private LabException Wrong(JsonElement value, string member, string what, string fix) =>
        new($"{_path}, line {_source.LineOf(value)}: {member} {what}; {fix}.");

    private static bool Has(JsonElement item, string name) => item.TryGetProperty(name, out _);

    private static string Join(string at, string name) => at.Length == 0 ? name : $"{at}.{name}";

    private static string Kind(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => "a list",
        JsonValueKind.String => value.GetString() is { Length: 0 } ? "an empty string" : "a string",
        JsonValueKind.Number => "a number",
        JsonValueKind.Null => "null",
        _ => "a Boolean",
    };
}
