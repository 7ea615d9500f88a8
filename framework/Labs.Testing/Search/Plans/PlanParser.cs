using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns the text of a saved plan into steps that can be run, and reports the mistakes of someone who has edited it.</summary>
/// <remarks>
/// <para>A <i>plan</i> is the list of steps of a randomized test (a <i>search</i>). A step may begin with a <i>point</i>, the moment at
/// which it interrupts another step: <c>after the 2nd save of raft/1: crash raft/1 for 250 ms</c>. A point names a message's type or a
/// node's <i>effect</i>, here <c>save</c>.</para>
/// <para>With a misspelled name, the step would silently never happen. But the valid names are known only after the run, so there are two
/// passes: <see cref="Parse"/> before the plan runs, and <see cref="CheckNames"/> afterwards.</para>
/// <para>An invalid step is not the submission's fault, so it makes the run inconclusive. Its number is noted in the run's result.</para>
/// </remarks>
/// <param name="forms">The kinds of step that the search has defined.</param>
internal sealed class PlanParser(World world, IReadOnlyList<StepDefinition> forms)
{
    private readonly StepReader _reader = new(forms, world.Nodes);

    /// <summary>Parses the steps among a schedule's keys, in order. The schedule must have a list of keys.</summary>
    /// <exception cref="InconclusiveException">A step can't be parsed.</exception>
    public List<ParsedStep> Parse(Schedule schedule)
    {
        var steps = PlanStep.In(schedule.Keys!).Select(Read).ToList();
        return schedule.Keys!.Contains(PlanStep.OtherNames) ? steps.ConvertAll(WithKnownTypes) : steps;
    }

    /// <summary>Checks the message types and effects that a step names. Call it at the end of the plan, because a server can register a
    /// handler at any time.</summary>
    /// <param name="pointKinds">The built-in effects, and the effect or message type of each point that the run has reached.</param>
    /// <exception cref="InconclusiveException">A name is wrong.</exception>
    public void CheckNames(ParsedStep step, IReadOnlySet<string> pointKinds)
    {
        // Names occur in the step's point, and in arguments that refer to an earlier message. "What" is the message type or the effect.
        // Only a message has a sender, From.
        var messages = step.Call.Values.OfType<(PointName Name, int Step)>().Select(message => message.Name);
        foreach (var name in step.Point is { } point ? messages.Prepend(point) : messages)
        {
            string[] types = [.. world.Network.HandledRequests.Order(StringComparer.Ordinal)];
            if (pointKinds.Contains(name.What) || types.Contains(name.What))
                continue;
            if (name.From is not null)
                throw Wrong(step.Step, $"no node handles a request named '{name.What}'; {StepReader.Suggestion(name.What, types)}write one of {string.Join(", ", types.Append(PointName.AnyType))}");

            // A lab can add effects without declaring them, and this run may just not have reached one. So an unknown effect is an error
            // only if it looks like a typo of a known one.
            if (Spelling.FindNearest(name.What, pointKinds.Order(StringComparer.Ordinal)) is { } effect)
                throw Wrong(step.Step, $"there is no effect named '{name.What}'; did you mean '{effect}'?");
        }
    }

    private ParsedStep Read(PlanStep step)
    {
        try
        {
            var (point, call) = _reader.Read(step);
            return new ParsedStep(step, point, call);
        }
        catch (FormatException error)
        {
            throw Wrong(step, error.Message);
        }
    }

    // The key PlanStep.OtherNames marks a plan that was saved from another solution, whose message types may have other names. So replace
    // each type that no node handles with the wildcard AnyType. The step's text is rewritten too, so that a plan saved from this run works
    // without that key.
    private ParsedStep WithKnownTypes(ParsedStep step)
    {
        var point = step.Point is { } name ? KnownOrAnyType(name) : step.Point;
        object?[] values = [.. step.Call.Values.Select(value =>
            value is (PointName message, int stepNumber) ? (KnownOrAnyType(message), stepNumber) : value)];
        if (point == step.Point && values.SequenceEqual(step.Call.Values))
            return step;
        var call = step.Call with { Values = values };
        return new ParsedStep(step.Step with { Text = point is { } known ? $"{known.AsStepPrefix}: {call}" : $"{call}" }, point, call);

        PointName KnownOrAnyType(PointName name) =>
            name.From is null || world.Network.HandledRequests.Contains(name.What) ? name : name with { What = PointName.AnyType };
    }

    private InconclusiveException Wrong(PlanStep step, string message)
    {
        world.UpdateSearch(notes => notes with { WrongStep = step.Number });
        return new InconclusiveException(message);
    }
}

/// <summary>A step of a saved plan, as text and as a call that can be run.</summary>
/// <param name="Point">The moment at which it interrupts another step; null for a main step, which simply follows the previous one.</param>
internal sealed record ParsedStep(PlanStep Step, PointName? Point, StepCall Call);
