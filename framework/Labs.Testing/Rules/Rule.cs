using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Labs.Simulation;

namespace Labs.Testing;

// Invariant: a rule's sentence and its check take their limit from the same value (TimeRule, AmountRule), so that the stated and the
// checked limit can't drift apart.

/// <summary>A requirement that a lab's README states, and that the lab's tests check.</summary>
/// <remarks>
/// <para>Students must not lose points for a requirement that they were never told. So every check belongs to a rule, and the README's
/// tables of requirements are generated from the same rules, by <c>labs rules</c>. A failure quotes its rule, and links to hints about the
/// usual causes.</para>
/// <para>A suite lists its rules as the static fields of a class <c>Rules</c>, and creates them with the factory methods below, such as
/// <see cref="Safety"/> and <see cref="Within"/>. The lab's name is taken from the path of the source file that calls the factory.</para>
/// </remarks>
public record Rule
{
    /// <summary>The file beside a lab's README that has the hints for its rules.</summary>
    public const string HintsFile = "FAILURES.md";

    private readonly string _lab;

    private protected Rule(FailureKind kind, string id, string table, string sentence, string hints, string path)
    {
        (Kind, Id, Table, Sentence, Hints, _lab) = (kind, id, table, sentence, hints, HandoutLinks.LabOf(path));
    }

    /// <summary>The name in reports and result files, such as <c>one-leader</c>.</summary>
    public string Id { get; }

    /// <summary>The kind of a failure that breaks the rule.</summary>
    public FailureKind Kind { get; }

    /// <summary>The name of the README's table that states the rule. It is usually a part of the lab, such as <c>A</c>.</summary>
    public string Table { get; }

    /// <summary>The requirement as a sentence in Markdown, with its limit if it has one.</summary>
    public string Sentence { get; }

    /// <summary>The anchor of the section in <see cref="HintsFile"/> that lists the usual causes.</summary>
    public string Hints { get; private init; }

    /// <summary>Whether breaking the rule only gives a warning, and costs no points. A course can enforce such a rule by listing it under
    /// <c>demands</c> in <c>lab.json</c>.</summary>
    public bool IsAdvice { get; init; }

    /// <summary>The reason why only staged (scripted) scenarios can check the rule; <see langword="null"/> if a search, a scenario with
    /// random steps, checks it too.</summary>
    public string? OnlyStaged { get; init; }

    /// <summary>The last release of Labs that relaxed the rule's check; <see langword="null"/> if none did.</summary>
    /// <remarks><c>--verify</c> reruns the trials of a stored grade, and compares the results. A trial that broke the rule in an older
    /// release may pass today, so for a scenario with such a trial, only the scenario's verdict is compared.</remarks>
    public string? LoosenedIn { get; init; }

    /// <summary>The default hints of a rule that the framework has generated from a lab's declaration of a service or protocol;
    /// <see langword="null"/> for a rule that the lab's author wrote.</summary>
    /// <remarks><c>labs rules --write</c> adds this text to <see cref="HintsFile"/> if the rule has no section there. The framework checks
    /// such rules, so the lab needs no mutants (solutions with a planted bug) to show that the checks work.</remarks>
    public string? GeneralHints { get; internal init; }

    /// <summary>Whether the rule was generated from a property in a lab's declaration of a protocol.</summary>
    public bool IsProperty { get; internal init; }

    /// <summary>The path of the hints, such as <c>labs/NAME/FAILURES.md#votes</c>.</summary>
    public string See => $"labs/{_lab}/{HintsFile}#{Hints}";

    /// <summary>A sentence, with a leading space, that says why a check's limit differs from the README's; otherwise empty.</summary>
    private protected virtual string LimitRemark => "";

    /// <summary>Creates a rule about something that must never happen.</summary>
    /// <param name="id">The name in reports: lower-case words with hyphens.</param>
    /// <param name="table">The README's table that states the rule.</param>
    /// <param name="sentence">The requirement, in Markdown.</param>
    /// <param name="hints">The anchor of its hints; by default, the id.</param>
    /// <param name="path">The source file of the caller, which the compiler fills in.</param>
    public static Rule Safety(string id, string table, string sentence, string? hints = null, [CallerFilePath] string path = "") =>
        new(FailureKind.Safety, id, table, sentence, hints ?? id, path);

    /// <summary>Creates a rule about something that must happen, but has no separate limit.</summary>
    /// <inheritdoc cref="Safety"/>
    public static Rule Progress(string id, string table, string sentence, string? hints = null, [CallerFilePath] string path = "") =>
        new(FailureKind.Liveness, id, table, sentence, hints ?? id, path);

    /// <summary>Creates a rule about something that must happen within a virtual time.</summary>
    /// <remarks>The sentence must contain <c>{}</c>, which is replaced with the limit.</remarks>
    public static TimeRule Within(
        string id, string table, string sentence, TimeSpan limit, string? hints = null, [CallerFilePath] string path = "") =>
        new(id, table, WithLimit(id, sentence, TraceText.Seconds(limit)), hints ?? id, path) { Limit = limit, StatedLimit = limit };

    /// <summary>Creates a budget, such as a number of requests or bytes. <c>{}</c> in the sentence stands for the limit.</summary>
    public static AmountRule AtMost(
        string id, string table, string sentence, long limit, string? hints = null, [CallerFilePath] string path = "") =>
        new(FailureKind.Budget, id, table, WithLimit(id, sentence, AmountRule.Write(limit)), hints ?? id, path)
        {
            Limit = limit,
            StatedLimit = limit,
        };

    /// <summary>Creates a rule about the least work that must be done. <c>{}</c> in the sentence stands for the limit.</summary>
    public static AmountRule AtLeast(
        string id, string table, string sentence, long limit, string? hints = null, [CallerFilePath] string path = "") =>
        new(FailureKind.Liveness, id, table, WithLimit(id, sentence, AmountRule.Write(limit)), hints ?? id, path)
        {
            Limit = limit,
            StatedLimit = limit,
        };

    /// <summary>Returns the same rule with another section of hints, for a check that knows more about the cause.</summary>
    public virtual Rule WithHints(string anchor) => this with { Hints = anchor };

    /// <summary>Fails the run unless a condition holds.</summary>
    /// <param name="otherwise">The failure's message: what was seen, such as 'term 3 has two leaders: servers 0 and 2'.</param>
    /// <exception cref="FailureException"><paramref name="holds"/> is false.</exception>
    public void Check([DoesNotReturnIf(false)] bool holds, string otherwise)
    {
        if (!holds)
            throw Broken(otherwise);
    }

    /// <inheritdoc cref="Check(bool, string)"/>
    public void Check([DoesNotReturnIf(false)] bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] FailureText otherwise)
    {
        if (!holds)
            throw Broken(otherwise.ToString());
    }

    /// <summary>Creates the exception that says that the rule was broken.</summary>
    /// <param name="seen">What was seen.</param>
    public FailureException Broken(string seen) => new(Kind, Describe(seen));

    /// <summary>Ends the run with a failure that no fault excuses, such as a wrong answer to a client.</summary>
    /// <remarks>Shrinking simplifies a failed trial by rerunning it with some faults left out. If a <see cref="Check(bool, string)"/> in
    /// the scenario's own body fails in such a rerun, the run is only inconclusive, because the check may have relied on the missing
    /// faults. Use this method for a failure that proves a bug whichever faults have happened.</remarks>
    /// <param name="seen">What was seen.</param>
    /// <param name="details">More information, in lines.</param>
    /// <returns>The exception to throw, which also ends the scenario.</returns>
    public FailureException Fail(World world, string seen, string details = "")
    {
        ArgumentNullException.ThrowIfNull(world);
        // This records the verdict at once, unless the rule is exempt, as advice is. It does not throw, so the scenario is still running.
        world.Fail(Kind, Describe(seen), details);
        return Broken(seen);
    }

    /// <summary>Builds the content of a failure's message: what was seen, the rule's sentence, and the link to its hints.</summary>
    public Violation Describe(string seen) => new(seen, See, Id) { Demand = Sentence + LimitRemark };

    private static string WithLimit(string id, string sentence, string limit) => sentence.Contains("{}", StringComparison.Ordinal)
        ? sentence.Replace("{}", limit, StringComparison.Ordinal)
        : throw new ArgumentException($"The sentence of the rule {id} must have {{}} in place of its limit.", nameof(sentence));
}
