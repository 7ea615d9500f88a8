namespace Labs.Simulation;

/// <summary>The values that a student's server wants to see in reports, which it has registered with <c>INode.Show</c>.</summary>
/// <remarks>They are read only in the run that is repeated for a report. So reading them must not change the run, even if the student's
/// function throws an exception or tries to send a message.</remarks>
internal sealed class ShownValues(Incarnation owner)
{
    private readonly OrderedDictionary<string, Func<object?>> _readers = new(StringComparer.Ordinal);

    public void Set(string name, Func<object?> read) => _readers[name] = read;

    // The readers are copied first, because one of them could call Show.
    public IEnumerable<StateValue> Read() =>
        [.. _readers.ToArray().Select(reader => new StateValue(reader.Key, TextOf(reader.Value), StateRole.Own))];

    private string TextOf(Func<object?> read)
    {
        try
        {
            return owner.Guard.Inspect(read, static read => ValueText.Of(read()))!;
        }
        catch (FailureException)
        {
            return "(not shown, because reading it has an effect)";
        }
        catch (Exception error)
        {
            return $"(threw {error.GetType().Name})";
        }
    }
}
