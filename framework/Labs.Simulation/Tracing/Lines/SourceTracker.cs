namespace Labs.Simulation;

/// <summary>Tells the simulator which line of the submission is behind an effect, such as a message or a save, for use in
/// reports.</summary>
/// <remarks>
/// <para>A stack trace would lack inlined methods, so the submission is instrumented to report a line just before its effect. That line is
/// the <i>effect's origin</i>. For example, line 10 calls <c>Persist</c>, which saves at line 50. Line 10 is reported to
/// <see cref="AddCaller"/>, and then line 50 to <see cref="SetEffectLine"/>. When the disk records the save, it gets both from
/// <see cref="TakeEffectOrigin"/>.</para>
/// <para>That doesn't work for a reply, which is sent only after its handler has returned. <see cref="ReplyOrigins"/> has those
/// lines.</para>
/// </remarks>
internal sealed class SourceTracker
{
    // By method name, the last line that called the method in the current turn of the event loop.
    private readonly Dictionary<string, SourceLine> _callers = new(StringComparer.Ordinal);
    private Origin? _effectOrigin;

    /// <summary>Forgets the callers and the effect's origin, which are valid for only one turn of the event loop.</summary>
    public void BeginTurn()
    {
        _callers.Clear();
        _effectOrigin = null;
    }

    public void AddCaller(SourceLine line, string calledMethod) => _callers[calledMethod] = line;

    /// <summary>Pairs a line with the last caller, in the current turn, of the method that contains the line.</summary>
    public Origin OriginOf(SourceLine line, string method) => new(line, _callers.GetValueOrDefault(method));

    public void SetEffectLine(SourceLine line, string method) => _effectOrigin = OriginOf(line, method);

    /// <summary>Replaces or clears the effect's origin. Code that sends a message later on the submission's behalf uses this to restore the
    /// origin that it took earlier.</summary>
    public void SetEffectOrigin(Origin? origin) => _effectOrigin = origin;

    /// <summary>Returns the effect's origin and clears it, so that it explains only one effect; null if none has been set.</summary>
    public Origin? TakeEffectOrigin()
    {
        var origin = _effectOrigin;
        _effectOrigin = null;
        return origin;
    }
}
