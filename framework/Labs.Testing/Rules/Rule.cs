using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Labs.Simulation;

namespace Labs.Testing;

// A change must keep this rule: a rule's sentence and its check take their limit from the same value (TimeRule, AmountRule), so that the
// stated and the checked limit can't drift apart.

/// <summary>A requirement that a lab's README states, and that the lab's tests check.</summary>
/// <remarks>Every check of the tests belongs to one rule, and a failure names it. A suite lists its rules as the static fields of a class
/// <c>Rules</c>. <c>labs rules</c> writes them into the tables of the README, which the members below call the <i>handout</i>. So the
/// README can't differ from what is checked.</remarks>
public record Rule
{
    /// <summary>The file beside a lab's handout that has the hints of its rules.</summary>
    public const string HintsFile = "FAILURES.md";

    private readonly string _lab;

    private protected Rule(FailureKind kind, string id, string table, string sentence, string hints, string path)
    {
        (Kind, Id, Table, Sentence, Hints, _lab) = (kind, id, table, sentence, hints, Handout.LabOf(path));
    }

    /// <summary>The name in reports and result files, such as <c>one-leader</c>.</summary>
    public string Id { get; }

    /// <summary>The kind of a failure that breaks the rule.</summary>
    public FailureKind Kind { get; }

    /// <summary>The name of the handout's table that states the rule, usually a part.</summary>
    public string Table { get; }

    /// <summary>The demand as a sentence in Markdown, with its limit if it has one.</summary>
    public string Sentence { get; }

    /// <summary>The anchor of the section in <see cref="HintsFile"/> that lists the usual causes.</summary>
    public string Hints { get; private init; }

    /// <summary>Whether a run that breaks the rule only gives advice, unless <c>lab.json</c> lists the rule in <c>demands</c>.</summary>
    public bool IsAdvice { get; init; }

    /// <summary>The reason why no search can check the rule; <see langword="null"/> if one does.</summary>
    public string? OnlyStaged { get; init; }

    /// <summary>The last release in which the rule's check became more patient; <see langword="null"/> if it never did.</summary>
    /// <remarks>Trials that kept the rule are the same as before. If an older result broke it, <c>--verify</c> compares only the
    /// verdict of that scenario.</remarks>
    public string? LoosenedIn { get; init; }

    /// <summary>For a rule of a declaration, the section that <c>labs rules --write</c> adds to <see cref="HintsFile"/> if it has
    /// none; <see langword="null"/> for a lab's own rule. The framework checks these rules, so they need no mutants.</summary>
    public string? GeneralHints { get; internal init; }

    /// <summary>Whether the rule is a property of a declared protocol.</summary>
    public bool IsProperty { get; internal init; }

    /// <summary>The path of the hints, such as <c>labs/NAME/FAILURES.md#votes</c>.</summary>
    public string See => $"labs/{_lab}/{HintsFile}#{Hints}";

    /// <summary>A sentence that says why a check's limit is not the stated one; empty if it is.</summary>
    private protected virtual string LimitRemark => "";

    /// <summary>Creates a rule about something that must never happen.</summary>
    /// <param name="id">The name in reports: lower-case words with hyphens.</param>
    /// <param name="table">The handout's table that states the rule.</param>
    /// <param name="sentence">The demand, in Markdown.</param>
    /// <param name="hints">The anchor of its hints; by default, the id.</param>
    /// <param name="path">The source file of the caller, which the compiler fills in.</param>
    public static Rule Safety(string id, string table, string sentence, string? hints = null, [CallerFilePath] string path = "") =>
        new(FailureKind.Safety, id, table, sentence, hints ?? id, path);

    /// <summary>Creates a rule about something that must happen, but has no separate limit.</summary>
    /// <inheritdoc cref="Safety"/>
    public static Rule Progress(string id, string table, string sentence, string? hints = null, [CallerFilePath] string path = "") =>
        new(FailureKind.Liveness, id, table, sentence, hints ?? id, path);

    /// <summary>Creates a rule about something that must happen within a virtual time. <c>{}</c> in the sentence stands for it.</summary>
    public static TimeRule Within(
        string id, string table, string sentence, TimeSpan limit, string? hints = null, [CallerFilePath] string path = "") =>
        new(id, table, WithLimit(id, sentence, TraceText.Seconds(limit)), hints ?? id, path) { Limit = limit, Stated = limit };

    /// <summary>Creates a budget, such as a number of requests or bytes. <c>{}</c> in the sentence stands for it.</summary>
    public static AmountRule AtMost(
        string id, string table, string sentence, long limit, string? hints = null, [CallerFilePath] string path = "") =>
        new(FailureKind.Budget, id, table, WithLimit(id, sentence, AmountRule.Write(limit)), hints ?? id, path)
        {
            Limit = limit,
            Stated = limit,
        };

    /// <summary>Creates a rule about the least work that must be done. <c>{}</c> in the sentence stands for it.</summary>
    public static AmountRule AtLeast(
        string id, string table, string sentence, long limit, string? hints = null, [CallerFilePath] string path = "") =>
        new(FailureKind.Liveness, id, table, WithLimit(id, sentence, AmountRule.Write(limit)), hints ?? id, path)
        {
            Limit = limit,
            Stated = limit,
        };

    /// <summary>Returns the same rule with another section of hints, for a check that knows more about the cause.</summary>
    public virtual Rule WithHints(string anchor) => this with { Hints = anchor };

    /// <summary>Fails the run unless a condition holds.</summary>
    /// <param name="otherwise">What was seen if not, such as 'term 3 has two leaders: servers 0 and 2'.</param>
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
    /// <remarks>Unlike a failed <see cref="Check(bool, string)"/>, it also counts if faults are suppressed while the run is being
    /// shrunk.</remarks>
    /// <param name="seen">What was seen.</param>
    /// <param name="details">More information, in lines.</param>
    /// <returns>The exception to throw, which also ends the scenario.</returns>
    public FailureException Fail(World world, string seen, string details = "")
    {
        ArgumentNullException.ThrowIfNull(world);
        world.Fail(Kind, Describe(seen), details);
        return Broken(seen);
    }

    /// <summary>Returns what was seen, together with the rule and its hints.</summary>
    public Violation Describe(string seen) => new(seen, See, Id) { Demand = Sentence + LimitRemark };

    private static string WithLimit(string id, string sentence, string limit) => sentence.Contains("{}", StringComparison.Ordinal)
        ? sentence.Replace("{}", limit, StringComparison.Ordinal)
        : throw new ArgumentException($"The sentence of the rule {id} must have {{}} in place of its limit.", nameof(sentence));
}
