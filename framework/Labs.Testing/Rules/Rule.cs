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
/// <para>A suite declares each rule as a static field of its class <c>Rules</c>, and then uses that field in its checks:</para>
/// <code>
/// public static readonly Rule OneLeader = Rule.Safety("one-leader", table: "A", "A term has at most one leader.");
/// ...
/// Rules.OneLeader.Check(leaders.Count &lt;= 1, $"term {term} has {leaders.Count} leaders");
/// </code>
/// <para><see cref="Check(bool, string)"/> is the usual way to report a violation. Without a condition, write <c>throw
/// rule.Broken(...)</c>. Both only throw, and the code that catches the exception decides on the verdict. <c>throw rule.Fail(...)</c>
/// records the verdict first.</para>
/// <para>The link to the hints takes the lab's name from the path of the calling source file, so create a rule inside its lab's folder.
/// After a change here, run <c>RuleTests</c>, and <c>LabRulesTests</c>, which compares each README with its lab's rules.</para>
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

    /// <summary>The author's explanation of why only a scripted (staged) scenario can check the rule; usually
    /// <see langword="null"/>.</summary>
    /// <remarks>An example is "It needs links that work one after the other". Without such a reason, <c>labs rules</c> expects the lab's
    /// randomized tests to check the rule too.</remarks>
    public string? OnlyStaged { get; init; }

    /// <summary>The last release of Labs that relaxed the rule's check; <see langword="null"/> if none did.</summary>
    /// <remarks>Suppose that release 1.15.0 raises a time limit. A trial that failed in 1.14.0 may now pass, and <c>--verify</c>, which
    /// reruns a stored grade, would report the difference. With "1.15.0" here, it compares only the verdict of that trial's
    /// scenario.</remarks>
    public string? LoosenedIn { get; init; }

    /// <summary>Ready-made text for the rule's section in <see cref="HintsFile"/>; <see langword="null"/> for a handwritten rule.</summary>
    /// <remarks>Some labs only declare a service or protocol, and the framework generates their rules and this text. <c>labs rules
    /// --write</c> adds the text if the section is missing. A value here also marks the check as the framework's own, so the lab needn't
    /// prove with a buggy solution that the check works.</remarks>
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

    /// <summary>Throws the exception from <see cref="Broken"/> unless a condition holds.</summary>
    /// <param name="otherwise">The failure's message: what was seen, such as 'term 3 has two leaders: servers 0 and 2'.</param>
    /// <exception cref="FailureException"><paramref name="holds"/> is false.</exception>
    public void Check([DoesNotReturnIf(false)] bool holds, string otherwise)
    {
        if (!holds)
            throw Broken(otherwise);
    }

    /// <inheritdoc cref="Check(bool, string)"/>
    /// <remarks>The compiler picks this overload for a <c>$"..."</c> message, which is then formatted only if the check fails. That matters
    /// for checks that run after every event.</remarks>
    public void Check([DoesNotReturnIf(false)] bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] FailureText otherwise)
    {
        if (!holds)
            throw Broken(otherwise.ToString());
    }

    /// <summary>Creates the exception that reports a violation, for the caller to throw.</summary>
    /// <param name="seen">What was seen.</param>
    public FailureException Broken(string seen) => new(Kind, Describe(seen));

    /// <summary>Like <see cref="Broken"/>, but first records the run as failed, for a violation that is a bug whichever faults have
    /// happened.</summary>
    /// <remarks>To simplify a failed trial, Labs reruns it with some faults left out. In such a rerun, an exception from the scenario's
    /// body only makes the run inconclusive: "the cut-off server must not lead" proves nothing if the cut was left out. But a wrong answer
    /// to a client is still a bug, so report it with this method.</remarks>
    /// <param name="seen">What was seen.</param>
    /// <param name="details">More information, in lines.</param>
    /// <returns>The exception that the caller must throw to stop the scenario's code.</returns>
    public FailureException Fail(World world, string seen, string details = "")
    {
        ArgumentNullException.ThrowIfNull(world);
        // This records no failure if the violation costs no points: if the rule is advice, or is a budget in a stress test.
        world.Fail(Kind, Describe(seen), details);
        return Broken(seen);
    }

    /// <summary>Builds the content of a failure's message: what was seen, the rule's sentence, and the link to its hints.</summary>
    public Violation Describe(string seen) => new(seen, See, Id) { Demand = Sentence + LimitRemark };

    private static string WithLimit(string id, string sentence, string limit) => sentence.Contains("{}", StringComparison.Ordinal)
        ? sentence.Replace("{}", limit, StringComparison.Ordinal)
        : throw new ArgumentException($"The sentence of the rule {id} must have {{}} in place of its limit.", nameof(sentence));
}
