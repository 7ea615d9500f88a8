using System.Text.RegularExpressions;

namespace Labs.Simulation;

/// <summary>What a failed check has found, in structured form: the observation, the broken rule, and where the lab's README explains
/// it.</summary>
/// <remarks>
/// <para><see cref="ToString"/> joins the parts into the failure's <i>reason</i>, the sentence that a student reads. Its full form is
/// <c>CAUSE; see LINK. After that: TEXT; see LINK</c>, in which the cause and the links are optional.</para>
/// <para>Code that needs the rule or the link must read the property and never search the sentence, because the sentence may quote a
/// student's values. Only <see cref="Read"/> parses sentences, so it must stay in step with that form.</para>
/// </remarks>
/// <param name="Text">What was seen, without a link, such as 'term 3 has two leaders: servers 0 and 2'.</param>
/// <param name="See">The section of the lab's README that explains the problem, such as <c>labs/NAME/README.md#votes</c>;
/// <see langword="null"/> if there is none.</param>
/// <param name="Rule">The id of the lab's rule that was broken; <see langword="null"/> if the check names none.</param>
public sealed partial record Violation(string Text, string? See = null, string? Rule = null)
{
    private const string CauseSeparator = ". After that: ";

    /// <summary>An earlier wrong state inside a server, which probably led to this violation; <see langword="null"/> if none was
    /// seen.</summary>
    /// <remarks>It comes from a probe, an optional interface through which a student's server exposes its state.</remarks>
    public Violation? Cause { get; init; }

    /// <summary>The sentence with which the lab's README states the rule and its limit, in Markdown; <see langword="null"/> if it is not
    /// known.</summary>
    public string? Demand { get; init; }

    /// <summary>Marks the few violations that reports treat specially, such as code that is not written yet.</summary>
    public ViolationTopic Topic { get; init; }

    /// <summary>The message of the exception that is quoted at the end of <see cref="Text"/>; <see langword="null"/> if none is
    /// quoted.</summary>
    /// <remarks>Reports may reword the rest of the text, but never this part.</remarks>
    public string? Thrown { get; init; }

    /// <summary>If the unwritten code belongs to an earlier lab on which the tested lab builds, the name of that earlier lab; otherwise
    /// <see langword="null"/>.</summary>
    public string? MissingLab { get; init; }

    /// <summary>Parses a reason that exists only as text, because it comes from a stored file or from a check that writes its own
    /// link.</summary>
    /// <remarks>It recovers only the text, the link, the cause and the topics for unwritten code. The other properties stay null.</remarks>
    /// <param name="reason">The failure's sentence.</param>
    /// <param name="details">The failure's further lines, such as a stack trace. Files of release 1.2.0 store no topic, so the topic is
    /// inferred from the exception that these lines name.</param>
    public static Violation Read(string reason, string details = "")
    {
        ArgumentNullException.ThrowIfNull(reason);
        var parsed = reason.Split(CauseSeparator, 2) is [var cause, var rest]
            ? SplitOffLink(rest) with { Cause = SplitOffLink(cause) }
            : SplitOffLink(reason);
        return parsed with
        {
            // The prefix must match the reason that OptionalPart, in Labs.Testing, gives if an optional part of the lab is not written.
            Topic = reason.StartsWith("no class implements ", StringComparison.Ordinal) ? ViolationTopic.MissingPart
                : Missing().Match(details ?? "") is not { Success: true } missing ? ViolationTopic.Other
                : missing.Groups["method"].Success ? ViolationTopic.MissingMethod
                : ViolationTopic.MissingClass,
        };

        static Violation SplitOffLink(string text) =>
            TrailingLink().Match(text) is { Success: true } link ? new(text[..link.Index], link.Groups["see"].Value) : new(text);
    }

    /// <summary>Whether the submission lacks code that the scenario needs.</summary>
    public bool IsUnwritten() => Topic is ViolationTopic.MissingMethod or ViolationTopic.MissingClass or ViolationTopic.MissingPart;

    /// <summary>Returns the README section that the student should read first: that of the cause, or else the check's own.</summary>
    public string? FirstSection() => Cause?.See ?? See;

    /// <summary>Returns the rule's id, followed by its <see cref="Demand"/> without Markdown; empty if the check names no rule.</summary>
    public string RuleText() => Demand is null ? Rule ?? "" : $"{Rule}: {InlineMarkdown().Replace(Demand, "${text}")}";

    /// <summary>Returns a copy with a function applied to <see cref="Text"/> and to the text of the cause, for example to rewrite
    /// paths.</summary>
    public Violation WithTexts(Func<string, string> convert)
    {
        ArgumentNullException.ThrowIfNull(convert);
        return this with { Text = convert(Text), Cause = Cause?.WithTexts(convert) };
    }

    /// <summary>Returns the reason without its links. If the cause has the same text, it appears only once.</summary>
    public string WithoutLinks() => Cause is null || Cause.Text == Text ? Text : $"{Cause.Text}{CauseSeparator}{Text}";

    /// <summary>Returns the reason: the cause, and then the text, each with its link.</summary>
    public override string ToString() =>
        $"{(Cause is null ? "" : $"{Cause}{CauseSeparator}")}{Text}{(See is null ? "" : $"; see {See}")}";

    /// <summary>Creates a violation whose text ends with an exception's message.</summary>
    internal static Violation Quoting(string introduction, string message) => new(introduction + message) { Thrown = message };

    // Matches `text`, [text](url), *text* and **text**, and captures the text. A star between spaces is a multiplication, not emphasis.
    [GeneratedRegex(@"`(?<text>[^`]+)`|\[`?(?<text>[^\]`]+)`?\]\([^) ]+\)|(?<!\w)\*\*?(?<text>[^* ](?:[^*]*[^* ])?)\*\*?",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex InlineMarkdown();

    // Matches a link at the very end of a sentence, such as "; see labs/NAME/README.md#votes".
    [GeneratedRegex(@"[;,:]? see (?<see>labs/[\w./-]+#[\w-]+)\.?\z", RegexOptions.RightToLeft, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TrailingLink();

    // Matches details that begin with an optional node address, such as "raft/1: ", and the name of an exception that marks unwritten code:
    // NotImplementedException for a method, or SubjectException for a class.
    [GeneratedRegex(@"\A(?:[\w-]+/\d+: )?(?:(?<method>System\.NotImplementedException)|Labs\.Testing\.SubjectException): ",
        RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Missing();
}
