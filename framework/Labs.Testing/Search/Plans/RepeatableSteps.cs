namespace Labs.Testing;

/// <summary>Lets a large trial (a stress test) repeat a lab's steps or lengthen their strings, without knowing what the steps do.</summary>
/// <remarks>
/// <para>A <i>plan</i> is the list of a trial's random steps. A large trial adds steps such as "repeat the last step 500 times" and "in the
/// next step, each text has 9000 letters". For those, this class remembers the latest steps, and holds a pending change for the next step.
/// A step's <i>texts</i> are its string arguments, and its <i>form</i> is its kind.</para>
/// <para>A step is <i>repeatable</i> if it runs at the top level of the plan, rather than inside or in the middle of another step, and its
/// kind has not been excluded. The caller checks both conditions.</para>
/// </remarks>
internal sealed class RepeatableSteps
{
    // The step that repeats others can name up to this many steps.
    private const int RecentMax = 3;

    // A lab may generate a step that reuses a text from an earlier operation. A lengthened text could be too long for a line of a plan file
    // (PlanFile.LineLengthMax), so it is truncated to this length.
    private const int GeneratedTextLengthMax = 1000;

    private readonly HashSet<StepDefinition> _excludedForms = new(ReferenceEqualityComparer.Instance);
    private Func<StepCall, StepCall>? _changeNext;
    private bool _hasChangedTexts;

    /// <summary>The last three repeatable steps, oldest first.</summary>
    public Queue<StepCall> Recent { get; } = [];

    /// <summary>A hook that wraps each repeatable step while a plan is being generated; null at other times, and in a replay.</summary>
    /// <remarks>It receives the step and an action that records and runs it, and may add other steps before or after that action.</remarks>
    public Action<StepCall, Action>? Around { get; set; }

    /// <summary>Keeps these kinds of step from being repeated or changed. For example, the step that repeats others must not repeat
    /// itself.</summary>
    public void Exclude(IEnumerable<StepDefinition> forms) => _excludedForms.UnionWith(forms);

    public bool Includes(StepDefinition form) => !_excludedForms.Contains(form);

    /// <summary>Schedules a change for the next repeatable step that has texts. It replaces any change that is still pending.</summary>
    public void ChangeNext(Func<StepCall, StepCall> change) => _changeNext = change;

    /// <summary>Truncates the long texts of a newly generated step, but only if an earlier step has been changed.</summary>
    public StepCall CutLongTexts(StepCall call) =>
        _hasChangedTexts ? call.WithTexts((text, _) => text.Length > GeneratedTextLengthMax ? text[..GeneratedTextLengthMax] : text) : call;

    /// <summary>Applies any pending change to a step that is about to run, adds the result to <see cref="Recent"/>, and returns
    /// it.</summary>
    /// <remarks>Call it after the step has been recorded, so that the plan keeps the short original texts.</remarks>
    public StepCall ChangeAndRemember(StepCall call)
    {
        if (_changeNext is { } change && call.HasTexts)
        {
            call = change(call);
            _changeNext = null;
            _hasChangedTexts = true;
        }

        Recent.Enqueue(call);
        if (Recent.Count > RecentMax)
            Recent.Dequeue();
        return call;
    }
}
