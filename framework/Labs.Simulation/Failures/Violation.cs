using System.Text.RegularExpressions;

namespace Labs.Simulation;

/// <summary>The finding of a check, in parts. <see cref="ToString"/> joins them to the reason of a failure.</summary>
/// <remarks>The parts stay apart until they are printed. Code that needs the rule or the link reads its member, and never searches the
/// sentence, because a pattern can't tell our words from a student's values. Only <see cref="Read"/> has to do that.</remarks>
/// <param name="Text">What was seen, without a link, such as 'term 3 has two leaders: servers 0 and 2'.</param>
/// <param name="See">The section of the handout that explains it, such as <c>labs/NAME/README.md#votes</c>; <see langword="null"/> if
/// there is none.</param>
/// <param name="Rule">The id of the lab's rule that was broken; <see langword="null"/> if the check names none.</param>
public sealed partial record Violation(string Text, string? See = null, string? Rule = null)
{
    private const string Continuation = ". After that: ";

    /// <summary>The first wrong state that a probe showed before; <see langword="null"/> if there was none.</summary>
    public Violation? Cause { get; init; }

    /// <summary>The sentence in which the handout states the rule, with its limit; <see langword="null"/> if it is not known.</summary>
    public string? Demand { get; init; }

    /// <summary>The topic of the check, which decides how the failure is shown.</summary>
    public ViolationTopic Topic { get; init; }

    /// <summary>The exception's message with which the text ends; <see langword="null"/> if there is none.</summary>
    /// <remarks>Reports never reword it.</remarks>
    public string? Thrown { get; init; }

    /// <summary>Reads a failure that exists only as text: in a stored file, or from a check that writes its own link.</summary>
    /// <remarks>This is the only code that reads a reason.</remarks>
    /// <param name="reason">The failure's sentence.</param>
    /// <param name="details">Its further lines, with which release 1.2.0 marked code that is not written yet.</param>
    public static Violation Read(string reason, string details = "")
    {
        ArgumentNullException.ThrowIfNull(reason);
        var read = reason.Split(Continuation, 2) is [var cause, var rest]
            ? WithLink(rest) with { Cause = WithLink(cause) }
            : WithLink(reason);
        return read with
        {
            Topic = reason.StartsWith("no class implements ", StringComparison.Ordinal) ? ViolationTopic.MissingPart
                : Missing().Match(details ?? "") is not { Success: true } missing ? ViolationTopic.Other
                : missing.Groups["method"].Success ? ViolationTopic.MissingMethod
                : ViolationTopic.MissingClass,
        };

        static Violation WithLink(string text) =>
            Link().Match(text) is { Success: true } link ? new(text[..link.Index], link.Groups["see"].Value) : new(text);
    }

    /// <summary>Whether the submission lacks code that the scenario needs.</summary>
    public bool IsUnwritten() => Topic is ViolationTopic.MissingMethod or ViolationTopic.MissingClass or ViolationTopic.MissingPart;

    /// <summary>Returns the section to read first: that of the cause, or else the check's own.</summary>
    public string? FirstSection() => Cause?.See ?? See;

    /// <summary>Returns the id of the rule, followed by its sentence without Markdown; empty if the check names no rule.</summary>
    public string RuleText() => Demand is null ? Rule ?? "" : $"{Rule}: {Markup().Replace(Demand, "${text}")}";

    /// <summary>Returns a copy in which the texts are converted, for example to change their paths.</summary>
    public Violation WithTexts(Func<string, string> convert)
    {
        ArgumentNullException.ThrowIfNull(convert);
        return this with { Text = convert(Text), Cause = Cause?.WithTexts(convert) };
    }

    /// <summary>Returns the reason without its links. If the cause has the same text, it appears only once.</summary>
    public string WithoutLinks() => Cause is null || Cause.Text == Text ? Text : $"{Cause.Text}{Continuation}{Text}";

    /// <summary>Returns the reason: the cause, and then the text, each with its link.</summary>
    public override string ToString() => $"{(Cause is null ? "" : $"{Cause}{Continuation}")}{Text}{(See is null ? "" : $"; see {See}")}";

    /// <summary>Creates a finding that ends with an exception's message.</summary>
    internal static Violation Quoting(string introduction, string message) => new(introduction + message) { Thrown = message };

    // Matches code, a link, and emphasis. A star between spaces is a multiplication.
    [GeneratedRegex(@"`(?<text>[^`]+)`|\[`?(?<text>[^\]`]+)`?\]\([^) ]+\)|(?<!\w)\*\*?(?<text>[^* ](?:[^*]*[^* ])?)\*\*?",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Markup();

    [GeneratedRegex(@"[;,:]? see (?<see>labs/[\w./-]+#[\w-]+)\.?\z", RegexOptions.RightToLeft, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Link();

    [GeneratedRegex(@"\A(?:[\w-]+/\d+: )?(?:(?<method>System\.NotImplementedException)|Labs\.Testing\.SubjectException): ",
        RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Missing();
}
