namespace Labs.Simulation;

/// <content>Runs events from inside a step of a search, so that steps are plain methods, and add no events.</content>
internal sealed partial class Kernel
{
    private int _depth;

    /// <summary>The search's view of messages and effects; null if there is none.</summary>
    public IGate? Gate { get; set; }

    /// <summary>The longest virtual time of the run, in ticks.</summary>
    public long TimeLimit => _options.TimeLimit.Ticks + ExtraTime;

    /// <summary>The ticks that steps have added to the time limit.</summary>
    public long ExtraTime { get; set; }

    /// <summary>Whether the host will soon end the run for its time or its memory.</summary>
    public bool IsNearHostLimit => _options.IsNearHostLimit?.Invoke() == true;

    /// <inheritdoc cref="WorldOptions.IsFullSize"/>
    public bool IsFullSize => _options.IsFullSize;

    /// <inheritdoc cref="WorldOptions.ChecksSteps"/>
    public bool ChecksSteps => _options.ChecksSteps;

    /// <summary>Whether the run reads probes.</summary>
    public bool Explains => _options.Explains;

    /// <summary>Runs all events up to a time, and returns at that time. No node's code may be on the stack.</summary>
    /// <param name="time">The time.</param>
    /// <param name="isDone">A condition that ends the wait earlier; it is checked after each instant.</param>
    /// <exception cref="OperationCanceledException">The run is over.</exception>
    public void RunUntil(long time, Func<bool>? isDone = null)
    {
        var outer = (Current, SynchronizationContext.Current);
        _depth++;
        while (!IsOver)
        {
            long next = Math.Min(_queue.NextTime, time + 1);
            if (next > Now)
            {
                // The wait can end only between two instants.
                if (Now >= time || isDone?.Invoke() == true)
                    break;
                MoveTime(Math.Min(next, time));
                if (IsOver || next > time)
                    break;
            }

            if (_queue.TryDequeue(out var work, out _) && !IsVoid(work))
                Run(work);
        }

        _depth--;
        Leave(outer);
        if (IsOver)
            throw new OperationCanceledException("The run is over.");
    }

    /// <summary>Checks a condition that may read probes. Their errors can't fail the run.</summary>
    public bool Observe(Func<bool> holds)
    {
        IsExplaining = true;
        try
        {
            return holds();
        }
        catch (Exception error) when (error is not SuiteException)
        {
            return false;
        }
        finally
        {
            IsExplaining = false;
        }
    }
}
