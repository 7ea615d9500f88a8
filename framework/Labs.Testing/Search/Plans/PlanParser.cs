using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns the texts of a saved plan into steps, and checks the names of messages and effects in them.</summary>
/// <remarks>A wrong step makes the run inconclusive, and its number is noted in the run's result.</remarks>
internal sealed class PlanParser(World world, IReadOnlyList<StepForm> forms)
{
    private readonly StepReader _reader = new(forms, world.Nodes);

    /// <summary>Reads the steps of a schedule, in the plan's order.</summary>
    /// <exception cref="InconclusiveException">A step can't be read.</exception>
    public List<ParsedStep> Parse(Schedule schedule)
    {
        var steps = PlanStep.In(schedule.Keys!).Select(Read).ToList();
        return schedule.Keys!.Contains(PlanStep.OtherNames) ? steps.ConvertAll(WithKnownTypes) : steps;
    }

    /// <summary>Checks the names in a step. Call it at the end of the plan, because a server can register a handler at any time.</summary>
    /// <param name="pointKinds">The built-in effects, and the effect or message type of each point that the run has reached.</param>
    /// <exception cref="InconclusiveException">A name is wrong.</exception>
    public void CheckNames(ParsedStep step, IReadOnlySet<string> pointKinds)
    {
        var messages = step.Call.Values.OfType<(PointName Name, int Step)>().Select(message => message.Name);
        foreach (var name in step.Point is { } point ? messages.Prepend(point) : messages)
        {
            string[] types = [.. world.Network.HandledRequests.Order(StringComparer.Ordinal)];
            if (pointKinds.Contains(name.What) || types.Contains(name.What))
                continue;
            if (name.From is not null)
                throw Wrong(step.Step, $"no node handles a request named '{name.What}'; {StepReader.Suggestion(name.What, types)}write one of {string.Join(", ", types.Append(PointName.AnyType))}");

            // A lab doesn't list the points that it adds, so an unknown effect is wrong only if it looks like a known one.
            if (Spelling.Nearest(name.What, pointKinds.Order(StringComparer.Ordinal)) is { } effect)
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

    // Replaces each type of message that no node handles with the name for any type (see PlanStep.OtherNames).
    // The run records the changed step, so that a shrunk plan needs no other names.
    private ParsedStep WithKnownTypes(ParsedStep step)
    {
        var point = step.Point is { } name ? Known(name) : step.Point;
        object?[] values = [.. step.Call.Values.Select(value => value is (PointName message, int at) ? (Known(message), at) : value)];
        if (point == step.Point && values.SequenceEqual(step.Call.Values))
            return step;
        var call = step.Call with { Values = values };
        return new ParsedStep(step.Step with { Text = point is { } known ? $"{known.AsTime}: {call}" : $"{call}" }, point, call);

        PointName Known(PointName name) =>
            name.From is null || world.Network.HandledRequests.Contains(name.What) ? name : name with { What = PointName.AnyType };
    }

    private InconclusiveException Wrong(PlanStep step, string message)
    {
        world.UpdateSearch(notes => notes with { WrongStep = step.Number });
        return new InconclusiveException(message);
    }
}

/// <summary>A step of a saved plan, as text and as a call.</summary>
/// <param name="Point">The point at which it happens; null for a main step.</param>
internal sealed record ParsedStep(PlanStep Step, PointName? Point, StepCall Call);
