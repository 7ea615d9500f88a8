using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lets a randomized test (a <i>search</i>) define its kinds of step, from which it builds a random test case, called a
/// <i>plan</i>.</summary>
/// <remarks>
/// <para>A plan is saved as text, so each kind of step pairs its action with a sentence. The sentence has <c>{}</c> for each value, and a
/// <see cref="StepWord{T}"/> prints and parses that value. For example, <c>Define("offer {}", StepWord.Number(1, 99), Offer)</c> returns a
/// delegate. Calling it with 7 records the line <c>offer 7</c> in the plan and runs <c>Offer(7)</c>. If a step calls another step, only the
/// outer step is recorded.</para>
/// <para>Any step can be removed when a failed plan is minimized, and students edit plans. So an action must be safe to run in every state:
/// if its fault is not allowed at that moment, it must do nothing. An action must not use the search's random numbers either, because a
/// replay would get different numbers.</para>
/// </remarks>
public sealed class StepKinds
{
    private readonly PlanRun _run;
    private readonly StepRole _role;

    internal StepKinds(PlanRun run, StepRole role = StepRole.Input) => (_run, _role) = (run, role);

    /// <summary>A view for defining steps that call no node, such as a wait or a setting. Write <c>Steps.Passive.Define(...)</c>.</summary>
    public StepKinds Passive => As(StepRole.Passive);

    /// <summary>Returns a view that adds steps to the same search, but labels them with the given role.</summary>
    /// <remarks>The role is used for quizzes and for the picture of a run. It doesn't affect the run itself.</remarks>
    public StepKinds As(StepRole role) => new(_run, role);

    /// <summary>Defines a step without values.</summary>
    public Action Define(string sentence, Action perform)
    {
        var form = Add(sentence, [], _ => perform());
        return () => _run.RunStep(new(form, []));
    }

    /// <summary>Defines a step with one value.</summary>
    public Action<T1> Define<T1>(string sentence, StepWord<T1> first, Action<T1> perform)
    {
        var form = Add(sentence, [first], values => perform((T1)values[0]!));
        return one => _run.RunStep(new(form, [one]));
    }

    /// <summary>Defines a step with two values.</summary>
    public Action<T1, T2> Define<T1, T2>(string sentence, StepWord<T1> first, StepWord<T2> second, Action<T1, T2> perform)
    {
        var form = Add(sentence, [first, second], values => perform((T1)values[0]!, (T2)values[1]!));
        return (one, two) => _run.RunStep(new(form, [one, two]));
    }

    /// <summary>Defines a step with three values.</summary>
    public Action<T1, T2, T3> Define<T1, T2, T3>(
        string sentence, StepWord<T1> first, StepWord<T2> second, StepWord<T3> third, Action<T1, T2, T3> perform)
    {
        var form = Add(sentence, [first, second, third], values => perform((T1)values[0]!, (T2)values[1]!, (T3)values[2]!));
        return (one, two, three) => _run.RunStep(new(form, [one, two, three]));
    }

    /// <summary>Defines a step with four values.</summary>
    public Action<T1, T2, T3, T4> Define<T1, T2, T3, T4>(
        string sentence, StepWord<T1> first, StepWord<T2> second, StepWord<T3> third, StepWord<T4> fourth, Action<T1, T2, T3, T4> perform)
    {
        var form = Add(
            sentence, [first, second, third, fourth], values => perform((T1)values[0]!, (T2)values[1]!, (T3)values[2]!, (T4)values[3]!));
        return (one, two, three, four) => _run.RunStep(new(form, [one, two, three, four]));
    }

    /// <summary>Defines a step whose number and types of values are known only at run time.</summary>
    internal Action<object?[]> Define(string sentence, IStepParameter[] words, Action<object?[]> perform)
    {
        var form = Add(sentence, words, perform);
        return values => _run.RunStep(new(form, values));
    }

    // Registers the kind of step with the run, so that a replay can parse its sentence.
    private StepDefinition Add(string sentence, IStepParameter[] words, Action<object?[]> perform)
    {
        var form = new StepDefinition(sentence, words, perform) { Role = _role };
        _run.Forms.Add(form);
        return form;
    }
}
