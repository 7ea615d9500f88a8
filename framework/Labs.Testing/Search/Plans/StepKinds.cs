using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The kinds of step that a search has.</summary>
/// <remarks>
/// <para>A kind of step is a sentence with <c>{}</c> for each value, and an action. <c>Define</c> returns a delegate that records the step
/// in the plan, and does it. If a step calls another one, only the outer one is recorded.</para>
/// <para>Shrinking leaves out any steps, and students edit plans. So a step must be legal in every state: if the fault model forbids it at
/// that moment, it does nothing. It uses no random numbers of the search.</para>
/// </remarks>
public sealed class StepKinds
{
    private readonly PlanRun _run;
    private readonly StepRole _role;

    internal StepKinds(PlanRun run, StepRole role = StepRole.Input) => (_run, _role) = (run, role);

    /// <summary>The same kinds of step, to define one that calls no node, such as a wait or a setting.</summary>
    public StepKinds Passive => As(StepRole.Passive);

    /// <summary>Returns the same kinds of step, to define one with a role. Quizzes and pictures use the role; it doesn't affect a
    /// run.</summary>
    public StepKinds As(StepRole role) => new(_run, role);

    /// <summary>Defines a step without values.</summary>
    public Action Define(string sentence, Action perform)
    {
        var form = Add(sentence, [], _ => perform());
        return () => _run.Call(new(form, []));
    }

    /// <summary>Defines a step with one value.</summary>
    public Action<T1> Define<T1>(string sentence, StepWord<T1> first, Action<T1> perform)
    {
        var form = Add(sentence, [first], values => perform((T1)values[0]!));
        return one => _run.Call(new(form, [one]));
    }

    /// <summary>Defines a step with two values.</summary>
    public Action<T1, T2> Define<T1, T2>(string sentence, StepWord<T1> first, StepWord<T2> second, Action<T1, T2> perform)
    {
        var form = Add(sentence, [first, second], values => perform((T1)values[0]!, (T2)values[1]!));
        return (one, two) => _run.Call(new(form, [one, two]));
    }

    /// <summary>Defines a step with three values.</summary>
    public Action<T1, T2, T3> Define<T1, T2, T3>(
        string sentence, StepWord<T1> first, StepWord<T2> second, StepWord<T3> third, Action<T1, T2, T3> perform)
    {
        var form = Add(sentence, [first, second, third], values => perform((T1)values[0]!, (T2)values[1]!, (T3)values[2]!));
        return (one, two, three) => _run.Call(new(form, [one, two, three]));
    }

    /// <summary>Defines a step with four values.</summary>
    public Action<T1, T2, T3, T4> Define<T1, T2, T3, T4>(
        string sentence, StepWord<T1> first, StepWord<T2> second, StepWord<T3> third, StepWord<T4> fourth, Action<T1, T2, T3, T4> perform)
    {
        var form = Add(
            sentence, [first, second, third, fourth], values => perform((T1)values[0]!, (T2)values[1]!, (T3)values[2]!, (T4)values[3]!));
        return (one, two, three, four) => _run.Call(new(form, [one, two, three, four]));
    }

    internal Action<object?[]> Define(string sentence, IStepWord[] words, Action<object?[]> perform)
    {
        var form = Add(sentence, words, perform);
        return values => _run.Call(new(form, values));
    }

    private StepForm Add(string sentence, IStepWord[] words, Action<object?[]> perform)
    {
        var form = new StepForm(sentence, words, perform) { Role = _role };
        _run.Forms.Add(form);
        return form;
    }
}
