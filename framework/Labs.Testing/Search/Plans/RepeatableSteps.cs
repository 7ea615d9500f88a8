namespace Labs.Testing;

/// <summary>Gives a large trial access to the main steps of a plan, so that it can repeat them or lengthen their texts.</summary>
internal sealed class RepeatableSteps
{
    private const int RecentMax = 3;

    // A lab may draw a text from its history that a large step has made too long for a line of a plan.
    private const int DrawnLettersMax = 1000;

    private readonly HashSet<StepForm> _excludedForms = new(ReferenceEqualityComparer.Instance);
    private Func<StepCall, StepCall>? _changeNext;
    private bool _hasChangedTexts;

    /// <summary>The last three repeatable steps, oldest first.</summary>
    public Queue<StepCall> Recent { get; } = [];

    /// <summary>A hook that gets each drawn repeatable step, and the action that does it. It may draw other steps around it.</summary>
    public Action<StepCall, Action>? Around { get; set; }

    /// <summary>Keeps some kinds of step from being repeated or changed, such as the step that repeats others.</summary>
    public void Exclude(IEnumerable<StepForm> forms) => _excludedForms.UnionWith(forms);

    public bool Includes(StepForm form) => !_excludedForms.Contains(form);

    /// <summary>Changes the next repeatable step that has texts, and only that one.</summary>
    public void ChangeNext(Func<StepCall, StepCall> change) => _changeNext = change;

    /// <summary>Shortens the long texts of a drawn step, if an earlier step has been changed.</summary>
    public StepCall CutLongTexts(StepCall call) =>
        _hasChangedTexts ? call.WithTexts((text, _) => text.Length > DrawnLettersMax ? text[..DrawnLettersMax] : text) : call;

    /// <summary>Applies any pending change to a step that is about to happen, and adds the result to the recent steps.</summary>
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
