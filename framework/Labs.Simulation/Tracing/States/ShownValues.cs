namespace Labs.Simulation;

/// <summary>Holds the functions that a student's server has registered with <c>INode.Show</c> to see its own values in reports.</summary>
/// <remarks>The functions are called only in a traced run, which must match the untraced one. So calling them must not change the run. If a
/// function throws, or attempts an effect such as sending a message, a placeholder is shown as its value.</remarks>
internal sealed class ShownValues(Incarnation owner)
{
    private readonly OrderedDictionary<string, Func<object?>> _readers = new(StringComparer.Ordinal);

    public void Set(string name, Func<object?> read) => _readers[name] = read;

    // Iterate over a copy, because a student's function could itself call Show, and so modify the dictionary.
    public IEnumerable<StateValue> Read() =>
        [.. _readers.ToArray().Select(reader => new StateValue(reader.Key, TextOf(reader.Value), StateRole.Own))];

    private string TextOf(Func<object?> read)
    {
        try
        {
            // Inspect runs the function at once, as this node's code. While state is being read for a report, an attempted effect throws a
            // FailureException, and the function's own exceptions reach this method instead of failing the run.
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
