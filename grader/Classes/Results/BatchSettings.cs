using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>The settings with which results were graded. They are stored as one line of the results folder's <c>batch.txt</c>.</summary>
/// <param name="Suite">The hash of the suite.</param>
/// <param name="Seeds">The base seed, or the id of the set of secret seeds, with the words that say which it is.</param>
/// <param name="Trials">The number of trials of each scenario, or <c>own</c>.</param>
/// <param name="Scenarios">The number of scenarios, and their hash.</param>
/// <param name="References">The labs that models replace, those whose reference solutions are used, and the hash of these.</param>
/// <param name="Limit">A trial's time limit in seconds; empty before release 1.1.0.</param>
/// <param name="Code">The hash of the suite without its points; empty before release 1.2.0.</param>
internal sealed partial record BatchSettings(
    string Lab, string Suite, string Release, string Seeds, string Trials, string Scenarios, string References, string Limit, string Code)
{
    /// <summary>The base seed, or the id of the set of secret seeds.</summary>
    public ulong BaseSeed => Testing.Seeds.Parse(Seeds.Split(' ')[^1]);

    // Release 1.0.0 wrote no hash after the names.
    private string ReferenceLabs => ReferenceHash().Replace(References, "").Trim(',');

    private IEnumerable<string> Models => References.Split(',').Where(name => name.StartsWith(ModelOf(""), StringComparison.Ordinal));

    /// <summary>Returns the word in <see cref="References"/> for a lab that a model replaces.</summary>
    public static string ModelOf(string lab) => $"model:{lab}";

    /// <summary>Parses a line of any release; returns null if it has another form.</summary>
    public static BatchSettings? Parse(string line)
    {
        var match = Form().Match(line.TrimEnd('\r'));
        string Part(string name) => match.Groups[name].Value;
        return match.Success
            ? new(
                Part("lab"), Part("suite"), Part("release"), Part("seeds"), Part("trials"),
                Part("scenarios"), Part("with"), Part("limit"), Part("code"))
            : null;
    }

    /// <summary>Whether other settings have the same release and the same suite, except for its points.</summary>
    public bool HasSameReleaseAndCode(BatchSettings other) => Release == other.Release && (Suite == other.Suite || Code == other.Code);

    /// <summary>Names the option in which earlier settings differ so much that their results belong to another batch; null if there is
    /// none.</summary>
    /// <remarks>Another release or suite has other scenarios and reference solutions, so their hashes can't be compared.</remarks>
    public string? DifferenceFrom(BatchSettings earlier) =>
        Lab != earlier.Lab ? "another lab"
        : Seeds != earlier.Seeds ? "other seeds (--seed, --seed-secret)"
        : Trials != earlier.Trials ? "a different number of trials (--trials)"
        : !Models.SequenceEqual(earlier.Models) ? "other models (--with-model, or withModel in lab.json)"
        : ReferenceLabs != earlier.ReferenceLabs ? "other reference solutions (--with-reference)"
        : !HasSameReleaseAndCode(earlier) ? null
        : References != earlier.References ? "other reference solutions (--with-reference)"
        : Scenarios != earlier.Scenarios ? "other scenarios (--part) or trials (lab.json)"
        : Limit != earlier.Limit ? "another time limit (--time-limit)"
        : null;

    /// <summary>Writes the line.</summary>
    public override string ToString() =>
        $"{Lab} suite {Suite} framework {Release} {Seeds} trials {Trials} scenarios {Scenarios} with {References}"
        + (Limit.Length == 0 ? "" : $" limit {Limit}") + (Code.Length == 0 ? "" : $" code {Code}");

    [GeneratedRegex(
        @"^(?<lab>\S+) suite (?<suite>[0-9a-f]+) framework (?<release>[0-9A-Za-z.-]+) (?<seeds>(seed|secret seed set) 0x[0-9A-Fa-f]{1,16})"
        + @" trials (?<trials>\S+) scenarios (?<scenarios>[0-9]+ \S+) with ?(?<with>\S*)( limit (?<limit>\S+))?( code (?<code>\S+))?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Form();

    [GeneratedRegex("[0-9a-f]{64}$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex ReferenceHash();
}
