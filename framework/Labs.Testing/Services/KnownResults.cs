namespace Labs.Testing;

/// <summary>The values that clients have got from the service, and that later calls can use as input.</summary>
/// <remarks>A plan names such a value by its age. So the step stays fair if the steps before it are left out.</remarks>
internal sealed class KnownResults(IReadOnlyList<ServiceOperation> operations)
{
    private readonly List<(ResultSource Source, string? Key, int Client, object Value)> _known = [];

    private enum Age
    {
        Newest,
        Own,
        Older,
        First,
    }

    /// <summary>The word that stands for such a value in a plan. Most calls get the newest one, so that they succeed.</summary>
    public static IStepWord Word { get; } = StepWord.Choice("RESULT", Enum.GetValues<Age>(), Describe) with
    {
        Draw = dice => dice.Dice.Chance(DeclaredOdds.NewestResult) ? Age.Newest : dice.Dice.OneOf(Age.Own, Age.Own, Age.Older, Age.First),
    };

    /// <summary>Notes the values in an answer.</summary>
    public void Learn(int client, ServiceOperation operation, object?[] input, ServiceAnswer answer)
    {
        var sources = operations.SelectMany(one => one.Words, (_, word) => word.Source).Where(one => one?.Operation == operation.Name);
        foreach (var source in sources.Distinct())
        {
            if (source!.Take(answer.Value) is { } value)
                _known.Add((source, operation.KeyOf(input), client, value));
        }
    }

    /// <summary>Returns the input of a call for the values of its step.</summary>
    public object?[] Resolve(int client, ServiceOperation operation, object?[] planned)
    {
        object?[] input = operation.CalledBy(client, planned);
        return [.. input.Select(
            (value, i) => operation.Words[i].Source is { } source ? Find(source, operation.KeyOf(input), client, (Age)value!) : value)];
    }

    private static string Describe(Age age) => age switch
    {
        Age.Newest => "the newest result",
        Age.Own => "its own result",
        Age.Older => "an older result",
        _ => "the first value",
    };

    private object? Find(ResultSource source, string? key, int client, Age age)
    {
        var newestFirst = Enumerable.Range(1, _known.Count).Select(back => _known[^back])
            .Where(one =>
                one.Source == source && (one.Key is null || key is null || one.Key == key) && (age != Age.Own || one.Client == client))
            .Select(one => one.Value);
        return age switch
        {
            Age.First => null,
            Age.Older => newestFirst.Distinct().Skip(1).FirstOrDefault(),
            _ => newestFirst.FirstOrDefault(),
        } ?? source.First;
    }
}
