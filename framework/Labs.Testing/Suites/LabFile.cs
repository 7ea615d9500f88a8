using System.Reflection;
using System.Text.Json;

namespace Labs.Testing;

/// <summary>Parses and validates a lab's settings file, <c>lab.json</c>, into a <see cref="Testing.Lab"/>.</summary>
/// <remarks>
/// <para>The file lists the stages of the assignment (<i>parts</i>, named by letters), and the scenarios with their points:</para>
/// <code>
/// { "name": "cache", "title": "A cache", "assembly": "Labs.Cache", "parts": [{ "name": "A", "title": "Leases" }],
///   "scenarios": [{ "name": "A_lease_expires", "points": 60, "trials": 20 }] }
/// </code>
/// <para>Instructors edit the file by hand, so the first mistake throws a <see cref="LabException"/> that names the line and the fix:
/// <c>lab.json, line 9: scenarios[2].points is missing; add it.</c> To that end, the parser walks down the JSON itself. For each object, it
/// calls <see cref="Check"/> to reject missing, unknown and duplicate keys, and then reads the values.</para>
/// <para>The parameter <c>at</c> is the JSON path so far, such as <c>scenarios[2]</c>, and is empty for the root. A method that also takes
/// a key's <c>name</c> is given the enclosing object and that object's path.</para>
/// <para>Add a new key to the <see cref="Check"/> call of its object, and to <c>grader/reference/lab-json.md</c>. Make it optional, because
/// instructors keep their files when they upgrade. Then run <c>LabTests</c> and <c>EarlierLabFileTests</c>.</para>
/// </remarks>
internal sealed partial class LabFile
{
    public const int TrialsMax = 100_000;

    private const int BytesMax = 1024 * 1024;
    private const int PointsMax = 1000;
    private const int TrialMillisecondsMax = 30_000;
    private const string OwnedByDefault = "src/**/*.cs";

    private readonly string _path;

    // The parsed JSON, which also knows each value's line. Comments and trailing commas are allowed.
    private readonly JsonSource _source;

    // The names of the scenarios seen so far, including their old names. Any of them can select a scenario, so all must be distinct.
    private readonly HashSet<string> _scenarioNames = [];

    // The first retired name that maps to no scenario, as an error message. See WithRetiredNames.
    private string? _retiredNameError;

    private LabFile(string path, JsonSource source) => (_path, _source) = (path, source);

    /// <summary>Returns the path of the <c>lab.json</c> that belongs to a lab's test assembly: the nearest in its folder or
    /// above.</summary>
    /// <remarks>If there is no such file, the result is a path in the assembly's folder, so that the error from reading it can name a
    /// place.</remarks>
    public static string PathOf(Assembly suite)
    {
        string folder = Path.GetDirectoryName(suite.Location) ?? "";
        return Repository.FindAbove(folder, Testing.Lab.FileName) ?? Path.Combine(folder, Testing.Lab.FileName);
    }

    /// <summary>Reads a small text file, as UTF-8 unless a byte order mark names another encoding.</summary>
    /// <param name="kind">What the file is, for error messages, such as <c>a lab.json</c>.</param>
    /// <param name="shownPath">The path to show in error messages, if it differs from <paramref name="path"/>.</param>
    /// <exception cref="LabException">The file is too large, is not valid text, or can't be read.</exception>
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
        // The extra byte reveals a file that is over the limit, even if the stream doesn't know its length.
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

    // Parses one file with a new instance. It is generic because LabFile.Course.cs reads course.json with the same helpers and errors.
    private static T Read<T>(string json, string path, Func<LabFile, JsonElement, T> read)
    {
        try
        {
            using var source = new JsonSource(json);
            return read(new LabFile(path, source), source.Root);
        }
        catch (JsonException error)
        {
            // The parser's message ends with a zero-based position. Cut that off, and give a one-based line instead.
            string cause = string.IsNullOrWhiteSpace(json) ? "The file is empty." : error.Message.Split(" LineNumber: ")[0];
            throw new LabException($"{path}, line {error.LineNumber + 1}: this is not valid JSON: {cause}");
        }
    }

    // This method and those below it, such as Part, Version and Boolean, are named after what they parse.
    private Lab Lab(JsonElement root)
    {
        Check(
            root,
            at: "",
            required: ["name", "title", "assembly", "parts", "scenarios"],
            optional:
            [
                "owns", "buildsOn", "models", "withModel", "trialMilliseconds", "retiredNames", "demands", "searchesSince", "releaseHidden",
                "optIn",
            ]);
        HashSet<string> partNames = [];
        // The earlier labs whose solutions this lab uses.
        string[] buildsOn = Items(root, "", "buildsOn", TextOf);
        string? releaseHidden = root.TryGetProperty("releaseHidden", out var given) ? ReleaseHiddenValue(given) : null;
        return new Lab(
            Text(root, "", "name"),
            Text(root, "", "title"),
            Text(root, "", "assembly"),
            // Patterns for the files that students write, relative to the lab's folder.
            Has(root, "owns") ? OwnedPatterns(root) : [OwnedByDefault],
            buildsOn,
            Items(root, "", "parts", (item, at) => Part(item, at, partNames, buildsOn)),
            WithRetiredNames(root, Items(root, "", "scenarios", Scenario)))
        {
            // The tests may contain a fake (a "model") of an earlier lab, so that students can do kv-raft without having solved raft.
            // "models" lists the labs that have such a fake, and "withModel" those whose fake this course uses.
            Models = SubsetOf(root, "models", "buildsOn"),
            WithModel = SubsetOf(root, "withModel", "models"),
            TrialCost = Has(root, "trialMilliseconds")
                ? TimeSpan.FromMilliseconds(Number(root, "", "trialMilliseconds", 1, TrialMillisecondsMax))
                : null,
            // Breaking some of a lab's requirements only gives a warning. The instructor lists here those that should cost points.
            Demands = Items(root, "", "demands", TextOf),
            // The release of Labs in which the author last changed the lab's randomized scenarios.
            SearchesSince = root.TryGetProperty("searchesSince", out var since) ? Version(since, "searchesSince") : null,
            ReportsHidden = releaseHidden is not null,
            HandsOutHidden = releaseHidden == "all",
            // If true, students get this lab only if the course asks for it.
            IsOptIn = Flag(root, "optIn") ?? false,
            RetiredNameError = _retiredNameError,
        };
    }

    private string[] OwnedPatterns(JsonElement root) => Items(root, "", "owns", TextOf) is [_, ..] patterns
        ? patterns
        : throw Wrong(root.GetProperty("owns"), "owns", "is an empty list", $"write a pattern such as \"{OwnedByDefault}\", or remove it");

    // Hidden scenarios are graded, but students normally don't see them. "reports" shows them in students' reports. "all" also puts their
    // code into the repository that students get.
    private string ReleaseHiddenValue(JsonElement value) =>
        value.ValueKind == JsonValueKind.String && value.GetString() is ("reports" or "all") and var text
            ? text
            : throw Wrong(value, "releaseHidden", $"is {JsonSource.Show(value)}", "write \"reports\" or \"all\", or remove it");

    private string Version(JsonElement value, string at) => TextOf(value, at) is var text && Release.IsVersion(text)
        ? text
        : throw Wrong(value, at, "is not a release", "write a version such as 1.3.0");

    private LabPart Part(JsonElement item, string at, HashSet<string> seen, string[] buildsOn)
    {
        Check(item, at, required: ["name", "title"], optional: ["needs", "hiddenPoints"]);
        string name = Text(item, at, "name");
        if (name is not [>= 'A' and <= 'Z'])
            throw Wrong(item.GetProperty("name"), $"{at}.name", $"is \"{name}\"", "write one capital letter");
        if (!seen.Add(name))
            throw Wrong(item, "parts", $"has \"{name}\" twice", "keep one");
        return new LabPart(name, Text(item, at, "title"))
        {
            Needs = Has(item, "needs") ? Items(item, at, "needs", (need, needAt) => Need(need, needAt, buildsOn)) : null,
            // In the students' copy of the file, the total points of the omitted hidden scenarios. As a sum, it may exceed PointsMax.
            HiddenPoints = Has(item, "hiddenPoints") ? Number(item, at, "hiddenPoints", 0, PointsMax * PointsMax) : 0,
        };
    }

    // Parses a part that another part depends on: "B" for a part of this lab, or "raft/B" for a part of a lab in buildsOn.
    private string Need(JsonElement value, string at, string[] buildsOn) => TextOf(value, at).Split('/') switch
    {
        [[>= 'A' and <= 'Z'] part] => part,
        [var lab, [>= 'A' and <= 'Z'] part] when buildsOn.Contains(lab) => $"{lab}/{part}",
        _ => throw Wrong(value, at, $"is {JsonSource.Show(value)}", "write a part's letter, or LAB/LETTER for a lab in buildsOn"),
    };

    private LabScenario Scenario(JsonElement item, string at)
    {
        Check(item, at, required: ["name", "points", "trials"], optional: ["tolerance", "formerNames", "hidden"]);
        // The share of trials that may exceed a limit on time, messages or bytes before the scenario's points are lost.
        var tolerance = Tolerance.Default;
        if (item.TryGetProperty("tolerance", out var given)
            && !(given.ValueKind == JsonValueKind.String && Tolerance.TryParse(given.GetString() ?? "", out tolerance)))
        {
            throw Wrong(
                given, $"{at}.tolerance", $"is {JsonSource.Show(given)}", "write a fraction below 1 as a string, such as \"1/100\"");
        }

        string name = UniqueName(item.GetProperty("name"), $"{at}.name");
        return new LabScenario(name, Number(item, at, "points", 0, PointsMax), Number(item, at, "trials", 1, TrialsMax), tolerance)
        {
            FormerNames = Items(item, at, "formerNames", UniqueName),
            IsHidden = item.TryGetProperty("hidden", out var hidden) && Boolean(hidden, $"{at}.hidden"),
        };
    }

    // Reads the top-level list of labs under the key 'name'. Each lab must also be in the list under the key 'superset'.
    private string[] SubsetOf(JsonElement root, string name, string superset) => Items(root, "", name, (value, at) =>
        TextOf(value, at) is var lab && Items(root, "", superset, TextOf).Contains(lab)
            ? lab
            : throw Wrong(value, at, $"is \"{lab}\"", $"write a lab that {superset} lists, or remove it"));

    private string UniqueName(JsonElement value, string at)
    {
        string name = TextOf(value, at);
        return _scenarioNames.Add(name) ? name : throw Wrong(value, "scenarios", $"has \"{name}\" twice", "keep one");
    }

    // Parses "retiredNames", such as { "1.0.0": { "Old_name": "Current_name" } }, and attaches each old name to its scenario.
    // A scenario can have two kinds of old names, and commands accept both:
    // - "formerNames" are for a mere renaming. Seeds are derived from the oldest of these names, so the trials stay the same.
    // - "retiredNames" are from a release whose trials differed anyway, so they don't affect the seeds.
    private LabScenario[] WithRetiredNames(JsonElement root, LabScenario[] scenarios)
    {
        if (!root.TryGetProperty("retiredNames", out var releases))
            return scenarios;
        var indexByName = scenarios.Index().SelectMany(pair => pair.Item.Names.Select(name => (name, pair.Index))).ToDictionary();
        List<(int Index, RetiredName Name)> retired = [];
        foreach (var release in Members(releases, "retiredNames"))
        {
            string at = $"retiredNames.{release.Name}";
            if (!Release.IsVersion(release.Name))
                throw Wrong(release.Value, at, "is not a release", "write a version such as 1.0.0");
            foreach (var old in Members(release.Value, at))
            {
                if (!indexByName.TryGetValue(TextOf(old.Value, $"{at}.{old.Name}"), out int index))
                {
                    // Don't throw yet. The instructor may have removed a whole part with its scenarios, which is allowed. Only the code
                    // that loads the tests can tell.
                    const string Fix = "write the scenario's name, or remove the line";
                    _retiredNameError ??= Wrong(old.Value, $"{at}.{old.Name}", "names no scenario", Fix).Message;
                    continue;
                }

                if (!_scenarioNames.Add(old.Name))
                    throw Wrong(old.Value, $"{at}.{old.Name}", "is a name that a scenario already has", "remove the line");
                retired.Add((index, new RetiredName(old.Name, release.Name)));
            }
        }

        var names = retired.ToLookup(pair => pair.Index, pair => pair.Name);
        return [.. scenarios.Select((scenario, i) => names.Contains(i) ? scenario with { RetiredNames = [.. names[i]] } : scenario)];
    }

    // Checks that 'item' is an object with all required keys, and without unknown or duplicate keys.
    private void Check(JsonElement item, string at, string[] required, string[] optional)
    {
        string[] known = [.. required, .. optional];
        foreach (var member in Members(item, at))
        {
            if (!known.Contains(member.Name))
                throw Wrong(member.Value, Join(at, member.Name), "is not known", $"members are {string.Join(", ", known)}");
        }

        if (required.FirstOrDefault(name => !Has(item, name)) is { } missing)
            throw Wrong(item, Join(at, missing), "is missing", "add it");
    }

    // Enumerates an object's members, and rejects duplicate keys, which the JSON parser accepts. The checks run only during enumeration.
    private IEnumerable<JsonProperty> Members(JsonElement item, string at)
    {
        if (item.ValueKind != JsonValueKind.Object)
            throw Wrong(item, at.Length == 0 ? "the file" : at, $"is {DescribeKind(item)}", "write an object");
        var seen = new HashSet<string>();
        foreach (var member in item.EnumerateObject())
            yield return seen.Add(member.Name) ? member : throw Wrong(member.Value, Join(at, member.Name), "appears twice", "keep one");
    }

    private string Text(JsonElement item, string at, string name) => TextOf(item.GetProperty(name), Join(at, name));

    private string TextOf(JsonElement value, string at) =>
        value.ValueKind == JsonValueKind.String && value.GetString() is { Length: > 0 } text
            ? text
            : throw Wrong(value, at, $"is {DescribeKind(value)}", "write a string that is not empty");

    private bool Boolean(JsonElement value, string at) => value.ValueKind is JsonValueKind.True or JsonValueKind.False
        ? value.GetBoolean()
        : throw Wrong(value, at, $"is {JsonSource.Show(value)}", "write true or false, without quotation marks");

    // Reads a top-level Boolean, or returns null if the key is absent.
    private bool? Flag(JsonElement root, string name) => Has(root, name) ? Boolean(root.GetProperty(name), name) : null;

    private int Number(JsonElement item, string at, string name, int min, int max)
    {
        var value = item.GetProperty(name);
        return value.ValueKind == JsonValueKind.Number && value.TryGetInt32(out int number) && number >= min && number <= max
            ? number
            : throw Wrong(value, Join(at, name), $"is {JsonSource.Show(value)}", $"write a whole number from {min} to {max}");
    }

    // Reads a list by calling 'read' with each element and its path. An absent key gives an empty list.
    private T[] Items<T>(JsonElement item, string at, string name, Func<JsonElement, string, T> read)
    {
        if (!item.TryGetProperty(name, out var array))
            return [];
        if (array.ValueKind != JsonValueKind.Array)
            throw Wrong(array, Join(at, name), $"is {DescribeKind(array)}", "write a list");
        return [.. array.EnumerateArray().Select((element, i) => read(element, $"{Join(at, name)}[{i}]"))];
    }

    // Creates the exception for a mistake. 'value' only supplies the line number.
    private LabException Wrong(JsonElement value, string member, string what, string fix) =>
        new($"{_path}, line {_source.LineOf(value)}: {member} {what}; {fix}.");

    private static bool Has(JsonElement item, string name) => item.TryGetProperty(name, out _);

    private static string Join(string at, string name) => at.Length == 0 ? name : $"{at}.{name}";

    private static string DescribeKind(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => "a list",
        JsonValueKind.String => value.GetString() is { Length: 0 } ? "an empty string" : "a string",
        JsonValueKind.Number => "a number",
        JsonValueKind.Null => "null",
        _ => "a Boolean",
    };
}
