using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns the text of a saved plan into steps that can be run, and reports the mistakes of someone who has edited it.</summary>
/// <remarks>
/// <para>A <i>plan</i> is the list of steps of a randomized test. A step may begin with a <i>point</i>, the moment at which it interrupts
/// another step. A point names either a type of message or an <i>effect</i>, which is something that a node does, such as a save. Take this
/// line, in which "save" is misspelled:</para>
/// <code>
/// after the 2nd safe of raft/1: crash raft/1 for 250 ms
/// </code>
/// <list type="number">
/// <item>Before the plan runs, <see cref="Parse"/> checks the syntax, the nodes and the values. It accepts "safe", because the valid names
/// of effects and messages are known only after the run.</item>
/// <item>The plan runs. The point never comes, so the crash silently doesn't happen.</item>
/// <item><see cref="CheckNames"/> then reports "there is no effect named 'safe'; did you mean 'save'?".</item>
/// </list>
/// <para>An invalid step is not the submission's fault, so it must make the run inconclusive, and never fail it. <c>PlanSearchTests</c>
/// checks the errors of both passes.</para>
/// </remarks>
/// <param name="definedSteps">The kinds of step that the test has defined, such as <c>crash NODE DURATION</c>.</param>
internal sealed class PlanParser(World world, IReadOnlyList<StepDefinition> definedSteps)
{
    private readonly StepReader _reader = new(definedSteps, world.Nodes);

    /// <summary>Parses the steps of a saved plan, in order.</summary>
    /// <param name="schedule">The plan. Its <c>Keys</c> must not be null. They are strings such as <c>step 1 wait 1 s</c>, mixed with
    /// entries that are not steps.</param>
    /// <exception cref="InconclusiveException">A step can't be parsed.</exception>
    public List<ParsedStep> Parse(Schedule schedule)
    {
        var steps = PlanStep.In(schedule.Keys!).Select(Read).ToList();
        return schedule.Keys!.Contains(PlanStep.OtherNames) ? steps.ConvertAll(WithKnownTypes) : steps;
    }

    /// <summary>Checks the message types and effects that a step names. Call it at the end of the plan, because a server can register a
    /// handler at any time.</summary>
    /// <param name="knownNames">The built-in effects, and the effect or message type of each point that the run has reached.</param>
    /// <exception cref="InconclusiveException">A name is wrong.</exception>
    public void CheckNames(ParsedStep step, IReadOnlySet<string> knownNames)
    {
        // A name occurs in the step's point, or in an argument that refers to an earlier message, as in "deliver the 1st Put from A to B of
        // step 3". Arguments are stored as objects, and MessageWord parses such a reference into this pair: the message, and the 3.
        var messages = step.Call.Values.OfType<(PointName Name, int Step)>().Select(message => message.Name);
        foreach (var name in step.Point is { } point ? messages.Prepend(point) : messages)
        {
            string[] types = [.. world.Network.HandledRequests.Order(StringComparer.Ordinal)];
            // What is the name to check, such as "Put" or "save". From is a message's sender, and is null for an effect.
            if (knownNames.Contains(name.What) || types.Contains(name.What))
                continue;
            if (name.From is not null)
                throw Wrong(step.Step, $"no node handles a request named '{name.What}'; {StepReader.Suggestion(name.What, types)}write one of {string.Join(", ", types.Append(PointName.AnyType))}");

            // A lab can add effects without declaring them, and this run may just not have reached one. So an unknown effect is an error
            // only if it looks like a typo of a known one.
            if (Spelling.FindNearest(name.What, knownNames.Order(StringComparer.Ordinal)) is { } effect)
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
        // The pairs are references to earlier messages, as in CheckNames.
        object?[] values = [.. step.Call.Values.Select(value =>
            value is (PointName message, int stepNumber) ? (KnownOrAnyType(message), stepNumber) : value)];
        if (point == step.Point && values.SequenceEqual(step.Call.Values))
            return step;
        var call = step.Call with { Values = values };
        return new ParsedStep(step.Step with { Text = point is { } known ? $"{known.AsStepPrefix}: {call}" : $"{call}" }, point, call);

        PointName KnownOrAnyType(PointName name) =>
            name.From is null || world.Network.HandledRequests.Contains(name.What) ? name : name with { What = PointName.AnyType };
    }

    // Also notes the step's number in the run's result, so that the report can point to it.
    private InconclusiveException Wrong(PlanStep step, string message)
    {
        world.UpdateSearch(notes => notes with { WrongStep = step.Number });
        return new InconclusiveException(message);
    }
}

/// <summary>A step of a saved plan, as text and as a call that can be run.</summary>
/// <param name="Point">The moment at which it interrupts another step; null for a main step, which simply follows the previous one.</param>
internal sealed record ParsedStep(PlanStep Step, PointName? Point, StepCall Call);
