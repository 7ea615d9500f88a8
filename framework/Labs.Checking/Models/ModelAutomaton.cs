using Labs.Checking.Search;

namespace Labs.Checking.Models;

/// <summary>The states of a <see cref="Model{TState}"/> that the search has reached.</summary>
/// <remarks>An operation may leave one of several states, so each state of the automaton is a set of the model's states. A read can make
/// that set smaller, so the search must treat it like a write.</remarks>
internal sealed class ModelAutomaton : Automaton
{
    // Large states use up the limit of states sooner: this many letters count as one state.
    private const int LettersPerState = 50;

    // A function that changes its argument does so at once, and checking each call would double the cost.
    private const int CheckedCalls = 50;
    private const int BytesPerState = 300;

    private readonly SearchLimit _limit;
    private readonly Fingerprints _fingerprints;
    private readonly List<Operation> _kinds = [];
    private readonly List<object?> _states = [];
    private readonly Dictionary<UInt128, int> _stateNumbers = [];
    private readonly List<int[]> _sets = [];
    private readonly Dictionary<string, int> _setNumbers = [];
    private int _calls;

    public ModelAutomaton(CustomSearchModel model, IReadOnlyList<Operation> operations, SearchLimit limit)
    {
        _limit = limit;
        _fingerprints = model.NewFingerprints();
        Initial = SetOf([StateOf(model.Initial)]);
        var details = new Dictionary<(string?, string?, string?), int>();
        ClassOf = [.. operations.Select(operation =>
        {
            if (details.TryAdd((operation.Name, operation.Input, ResultOf(operation)), _kinds.Count)) _kinds.Add(operation);
            return Number(StepClass.Compute(details[(operation.Name, operation.Input, ResultOf(operation))], isRead: false));
        })];
    }

    /// <summary>Lists the model's states for which a state of the automaton stands.</summary>
    public IEnumerable<object?> StatesOf(int set) => _sets[set].Select(state => _states[state]);

    protected override int Compute(int state, int detail)
    {
        var (call, wanted) = (_kinds[detail].Meaning!, ResultOf(_kinds[detail]));
        var next = new SortedSet<int>();
        foreach (int one in _sets[state])
        {
            _limit.CheckTime();
            if (_fingerprints.Letters / LettersPerState > _limit.StatesMax || _states.Count > _limit.StatesMax)
                throw new SearchLimitException("states");
            object? before = _states[one];
            var outcomes = _calls++ < CheckedCalls ? call.CheckedOutcomes(before, _fingerprints.Of) : call.Outcomes(before);
            foreach (var (result, after) in outcomes)
            {
                if (wanted is null || wanted == result) next.Add(ReferenceEquals(before, after) ? one : StateOf(after));
            }
        }

        return next.Count == 0 ? -1 : SetOf([.. next]);
    }

    // A call that never returned may have had any result.
    private static string? ResultOf(Operation operation) => operation.Return is null ? null : operation.Value;

    private int StateOf(object? state)
    {
        var fingerprint = _fingerprints.Of(state);
        if (_stateNumbers.TryGetValue(fingerprint, out int number)) return number;
        if (_states.Count > 0)
        {
            _limit.Reserve(BytesPerState);
            Reserved += BytesPerState;
        }

        _stateNumbers.Add(fingerprint, _states.Count);
        _states.Add(state);
        return _states.Count - 1;
    }

    private int SetOf(int[] states)
    {
        string key = string.Join(',', states);
        if (_setNumbers.TryAdd(key, _sets.Count)) _sets.Add(states);
        return _setNumbers[key];
    }
}
