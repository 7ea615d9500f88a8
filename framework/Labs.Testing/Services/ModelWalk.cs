using Labs.Checking;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Tests the model of a service with random sequences of calls, so that a mistake of the lab's author is found before any
/// submission is judged by that model.</summary>
/// <remarks>
/// <para>The model is the author's sequential specification: it maps a state and an input to the allowed results and next states. A
/// <i>walk</i> applies random calls to the model alone, one at a time, without any servers. It finds a model that throws, mutates its
/// state, or depends on something that the linearizability checker can't see.</para>
/// <para>The walks also note which operations block and which change the state. They are only a sample, so they can miss rare
/// behaviour.</para>
/// </remarks>
internal static class ModelWalk
{
    private const int WalkCount = 12;
    private const int Steps = 25;
    private const int Clients = 2;

    /// <exception cref="DeclarationException">The model has a mistake.</exception>
    public static ModelFacts Run(ServiceDeclaration service)
    {
        var facts = new ModelFacts([], []);
        for (int walk = 0; walk < WalkCount; walk++)
        {
            var history = Walk(service, new Dice(service.Cluster.World.RandomFor("model", walk)), facts);
            // The model itself produced this history, so the checker should accept it. But the checker makes two assumptions: calls with
            // different keys are independent, and states with equal content behave alike. A rejection means that the model breaks one of
            // them.
            var result = new LinearizabilityChecker(service.Model).Check(new History(history), new CheckLimit { StatesMax = 100_000 });
            if (result.Contradictions is [var contradiction, ..])
            {
                // Blocked is the first call whose result the checker can't explain.
                string cause = contradiction.Blocked.ModelCall!.Keys.Length > 0
                    ? "the earlier calls with its keys; declare each input that names a piece of the state as a key, or declare no keys at all"
                    : "the content of the state; if the order of a set or a dictionary matters, declare a list or an OrderedDictionary; leave nothing that matters out of CompareBy";
                throw new DeclarationException(
                    $"the result of {OperationText.Call(contradiction.Blocked)} depends on more than {cause}, and let the model use no fields");
            }
        }

        return facts;
    }

    /// <summary>Warns about types that can be compared only by their private fields. Call it after <see cref="Run"/>.</summary>
    public static IEnumerable<string> Warnings(ServiceDeclaration service) =>
        SearchModelOf(service).Equality.Warnings(service.Operations.Select(operation => (operation.Name, operation.ResultType)));

    private static CustomSearchModel SearchModelOf(ServiceDeclaration service) => (CustomSearchModel)service.Model.SearchModel!;

    private static List<Operation> Walk(ServiceDeclaration service, Dice dice, ModelFacts facts)
    {
        // KnownResults remembers results, such as versions, that later calls must take as arguments. The hasher compares states by their
        // content.
        var (inputs, known, hasher) =
            (new InputGenerator(dice, service.Timeout), new KnownResults(service.Operations), SearchModelOf(service).CreateStateHasher());
        // Choose this walk's pools of keys and values.
        inputs.DrawStyle();
        List<Operation> history = [];
        object? state = service.Initial;
        foreach (var (step, (operation, input)) in Calls(service, dice, inputs, known).Index())
        {
            // The arguments are the client, the input and the start time. Each call begins at an even time and returns at the next odd one,
            // so no calls overlap.
            var entry = operation.CreateEntry(0, input, 2 * step);
            try
            {
                // Called only for its checks: it throws if the model throws or mutates the state.
                entry.ModelCall!.CheckedOutcomes(state, hasher.HashState);
            }
            catch (Exception error)
            {
                throw new DeclarationException($"{OperationText.Call(entry)} fails in the model: {error.Message.TrimEnd('.')}", error);
            }

            // No outcome means that the call would block in this state, like take() on an empty queue. Leave it out of the history.
            if (operation.Outcomes(state, input) is not [_, ..] outcomes)
            {
                facts.Blocking.Add(operation.Name);
                continue;
            }

            var before = hasher.HashState(state);
            (var answer, state) = dice.Pick(outcomes);
            if (hasher.HashState(state) != before)
                facts.Changing.Add(operation.Name);
            known.Learn(step % Clients, operation, input, answer);
            history.Add(entry with { Return = (2 * step) + 1, Value = answer.Text });
        }

        return history;
    }

    // Generates the calls of a walk. This must stay lazy, because an input may be the result of an earlier call, which Walk passes to
    // KnownResults between two items.
    private static IEnumerable<(ServiceOperation, object?[])> Calls(
        ServiceDeclaration service, Dice dice, InputGenerator inputs, KnownResults known)
    {
        List<(object? Value, IStepParameter Word)> nonKeyInputs = [];
        for (int step = 0; step < Steps; step++)
        {
            var operation = dice.Pick(service.Operations);
            // Resolve replaces placeholders such as "the newest result" with real values.
            object?[] input = known.Resolve(step % Clients, operation, inputs.Draw(operation));
            // Words describes the operation's parameters. A key is a parameter that names the part of the state which the call touches.
            nonKeyInputs.AddRange(input.Zip(operation.Words).Where(argument => !argument.Second.IsKey));
            yield return (operation, input);
        }

        // Finally, use each input that was not a key as the key of a read. If move(from, to) declares only 'from' as a key, then get(to)
        // shows an effect that the checker can't explain, and the missing key is reported.
        foreach (var reader in service.Operations.Where(operation => operation is { IsObserver: true, Words: [{ IsKey: true }] }))
        {
            var key = reader.Words[0];
            var values = nonKeyInputs.Where(argument => argument.Value is not null && argument.Word.Type == key.Type)
                .Select(argument => argument.Value);
            // Parsing a value's text checks that the value is in the range of the key.
            foreach (object? value in values.DistinctBy(key.Write).Where(value => key.TryRead(key.Write(value), out _)))
                yield return (reader, [value]);
        }
    }
}

/// <summary>What <see cref="ModelWalk"/> has seen the operations of a model do.</summary>
/// <param name="Blocking">The names of the operations that had no outcome in some state, so that a call would have had to wait.</param>
/// <param name="Changing">The names of the operations that changed the state at least once.</param>
internal sealed record ModelFacts(HashSet<string> Blocking, HashSet<string> Changing);
