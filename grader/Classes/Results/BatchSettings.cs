using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>The settings with which a batch (one lab for a whole class) was graded, stored so that a later run can refuse to mix in results
/// that aren't comparable.</summary>
/// <remarks>
/// <para>The settings are one line of <c>batch.txt</c> in the results folder. A run with a new release or a changed suite adds a line.
/// Lines from all earlier releases must remain readable. Here is a line with shortened hashes:</para>
/// <code>kv-raft suite 9c1e framework 1.19.0 seed 0x1 trials own scenarios 12 4b7d with raft,e05a limit 30 code 77f2</code>
/// </remarks>
/// <param name="Suite">The hash of the suite, including its points.</param>
/// <param name="Release">The release of Labs, which follows the word <c>framework</c>.</param>
/// <param name="Seeds">Either <c>seed</c> and the base seed, or <c>secret seed set</c> and the id of that set.</param>
/// <param name="Trials">The number of trials of each scenario, or <c>own</c> if each scenario uses its own number.</param>
/// <param name="Scenarios">The number of scenarios, and a hash of them and their numbers of trials.</param>
/// <param name="References">What replaces the student's code for the earlier labs that this lab builds on, separated by commas. First comes
/// <c>model:LAB</c> for each lab that a <i>model</i> (a test double) replaces. Then come the labs whose reference solutions are used, and
/// last the hash of those solutions, which may be empty.</param>
/// <param name="Limit">A trial's time limit in seconds; empty before release 1.1.0.</param>
/// <param name="Code">The hash of the suite without its points, which stays the same if only points change; empty before release
/// 1.2.0.</param>
internal sealed partial record BatchSettings(
    string Lab, string Suite, string Release, string Seeds, string Trials, string Scenarios, string References, string Limit, string Code)
{
    /// <summary>The base seed, or the id of the set of secret seeds.</summary>
    public ulong BaseSeed => Testing.Seeds.Parse(Seeds.Split(' ')[^1]);

    // The names in References, without the hash at the end. Release 1.0.0 wrote no such hash.
    private string ReferenceLabs => TrailingHash().Replace(References, "").Trim(',');

    private IEnumerable<string> Models => References.Split(',').Where(name => name.StartsWith(ModelOf(""), StringComparison.Ordinal));

    /// <summary>Returns the item in <see cref="References"/> for a lab that a model replaces.</summary>
    public static string ModelOf(string lab) => $"model:{lab}";

    /// <summary>Parses a line of <c>batch.txt</c> from any release; returns null if it is malformed.</summary>
    public static BatchSettings? Parse(string line)
    {
        var match = LinePattern().Match(line.TrimEnd('\r'));
        string Part(string name) => match.Groups[name].Value;
        return match.Success
            ? new(
                Part("lab"), Part("suite"), Part("release"), Part("seeds"), Part("trials"),
                Part("scenarios"), References: Part("with"), Part("limit"), Part("code"))
            : null;
    }

    /// <summary>Whether other settings have the same release and the same suite, except for its points.</summary>
    public bool HasSameReleaseAndCode(BatchSettings other) => Release == other.Release && (Suite == other.Suite || Code == other.Code);

    /// <summary>Describes, for an error message, the option that makes results with earlier settings incompatible with these; returns null
    /// if they are compatible.</summary>
    /// <remarks>A different release or suite is not reported here; the caller checks those in other ways. Either can change the hashes of
    /// the scenarios and reference solutions although the options are the same, so the last three comparisons are then skipped.</remarks>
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

    /// <summary>Formats the line for <c>batch.txt</c>, which <see cref="Parse"/> reads back.</summary>
    public override string ToString() =>
        $"{Lab} suite {Suite} framework {Release} {Seeds} trials {Trials} scenarios {Scenarios} with {References}"
        + (Limit.Length == 0 ? "" : $" limit {Limit}") + (Code.Length == 0 ? "" : $" code {Code}");

    [GeneratedRegex(
        @"^(?<lab>\S+) suite (?<suite>[0-9a-f]+) framework (?<release>[0-9A-Za-z.-]+) (?<seeds>(seed|secret seed set) 0x[0-9A-Fa-f]{1,16})"
        + @" trials (?<trials>\S+) scenarios (?<scenarios>[0-9]+ \S+) with ?(?<with>\S*)( limit (?<limit>\S+))?( code (?<code>\S+))?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex LinePattern();

    [GeneratedRegex("[0-9a-f]{64}$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TrailingHash();
}
