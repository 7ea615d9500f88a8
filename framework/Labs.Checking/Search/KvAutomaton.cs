namespace Labs.Checking.Search;

/// <summary>The states of a key with appends: one for each beginning of a value that a get returned, and one for all other
/// texts.</summary>
/// <remarks>No get can distinguish the other texts, whatever is appended to them. Texts are never concatenated: the values are sorted, so
/// those with the same beginning are neighbours, and a state is a range of values and a length. For example, if gets returned "ab",
/// "ac" and "b", then the state "a" is the first two values with the length 1.</remarks>
internal sealed class KvAutomaton : Automaton
{
    // State 0 is for all other texts. Then come the whole values (see StateOfValue), and then the shorter beginnings, as they are reached.
    private const int OtherText = 0;

    // Above these sizes, a shortcut would cost too much, so the search goes without it.
    private const int ProducedMax = 1_000_000;
    private const long SearchedLettersMax = 4_000_000;

    // The distinct values that gets returned, in ordinal order.
    private readonly string[] _values;
    private readonly List<Prefix> _states;
    private readonly Dictionary<Prefix, int> _partialStates = [];
    private readonly List<string> _appends = [];
    private readonly Dictionary<string, int> _appendNumbers = [];
    private readonly bool[] _isUnobservedAppend;

    // Each value is also a demand, but demands are numbered in another order.
    private readonly int[] _valueOfDemand;
    private readonly int[] _demandOfValue;

    public KvAutomaton(IReadOnlyList<Operation> operations)
    {
        ClassOf = new int[operations.Count];
        _values = NumberValuesOfGets(operations, ClassOf);
        // The default is the state OtherText: an empty range, so it leads to no value.
        _states = [default, .. PrefixesOfWholeValues(_values)];
        Initial = After(EmptyPrefix, "");
        UnobservedState = OtherText;

        // The gets must be numbered first, so that the class of a get is the index of its value.
        for (int value = 0; value < _values.Length; value++) Number(StepClass.Read(StateOfValue(value)));
        for (int i = 0; i < operations.Count; i++)
        {
            if (!operations[i].IsRead) ClassOf[i] = Number(ClassOfWrite(operations[i]));
        }

        _isUnobservedAppend = FindUnobservedAppends();
        // The shortest values come first, because with only appends, a legal history reaches the longer ones through them.
        _valueOfDemand = [.. Enumerable.Range(0, _values.Length)];
        Array.Sort(Array.ConvertAll(_values, value => value.Length), _valueOfDemand);
        _demandOfValue = new int[_values.Length];
        for (int demand = 0; demand < _valueOfDemand.Length; demand++) _demandOfValue[_valueOfDemand[demand]] = demand;
        // Every put that the search tries updates a counter for each demand that it produces.
        long produced = Classes.Where(step => step.Rule == StepRule.Always).Sum(step => (long)DemandsAfter(step.Next).Count);
        DemandCount = produced <= ProducedMax ? _valueOfDemand.Length : 0;
    }

    private bool HasAppends => _appends.Count > 0;

    private Prefix EmptyPrefix => new(0, _values.Length, 0);

    public override bool IsUnobservedWrite(int classId) =>
        Classes[classId].Rule == StepRule.Computed ? _isUnobservedAppend[Classes[classId].Detail] : base.IsUnobservedWrite(classId);

    public override bool CanLeadTo(int state, int demand)
    {
        var (first, end, length) = _states[state];
        int wanted = _valueOfDemand[demand];
        return wanted >= first && wanted < end && (HasAppends || _values[wanted].Length == length);
    }

    protected override int Demand(int classId) => Classes[classId].IsRead ? _demandOfValue[classId] : NoDemand;

    protected override ArraySegment<int> Produces(int classId) =>
        Classes[classId].Rule == StepRule.Always ? DemandsAfter(Classes[classId].Next) : [];

    protected override int Compute(int state, int detail) => state == OtherText ? OtherText : After(_states[state], _appends[detail]);

    private static int StateOfValue(int value) => value + 1;

    /// <summary>Returns the distinct values in order, and writes the index of each get's value into <paramref name="classOf"/>.</summary>
    private static string[] NumberValuesOfGets(IReadOnlyList<Operation> operations, int[] classOf)
    {
        int[] gets = [.. Enumerable.Range(0, operations.Count).Where(i => operations[i].IsRead)];
        string[] values = Array.ConvertAll(gets, i => operations[i].Value!);
        Sort(values, gets);
        var distinct = new List<string>();
        for (int i = 0; i < gets.Length; i++)
        {
            if (i == 0 || values[i] != values[i - 1]) distinct.Add(values[i]);
            classOf[gets[i]] = distinct.Count - 1;
        }

        return [.. distinct];
    }

    // Sorts the values in ordinal order, and their gets with them. Long values usually come from appends, so each is the beginning of the
    // next one, and sorting by length is enough.
    private static void Sort(string[] values, int[] gets)
    {
        int[] lengths = Array.ConvertAll(values, value => value.Length);
        // Neither sort is stable, but equal arrays of keys are rearranged in the same way.
        Array.Sort((int[])lengths.Clone(), gets);
        Array.Sort(lengths, values);
        for (int i = 1; i < values.Length; i++)
        {
            if (string.CompareOrdinal(values[i - 1], values[i]) <= 0) continue;
            Array.Sort(values, gets, StringComparer.Ordinal);
            return;
        }
    }

    /// <summary>Returns the state of each value: the range of the value and the following ones that begin with it.</summary>
    private static Prefix[] PrefixesOfWholeValues(string[] sorted)
    {
        var prefixes = new Prefix[sorted.Length];
        // The values whose ranges have not ended yet. Each is a beginning of the one above it.
        var open = new Stack<int>();
        for (int i = 0; i <= sorted.Length; i++)
        {
            while (open.TryPeek(out int first) && (i == sorted.Length || !sorted[i].StartsWith(sorted[first], StringComparison.Ordinal)))
                prefixes[first] = new Prefix(open.Pop(), i, sorted[first].Length);
            open.Push(i);
        }

        return prefixes;
    }

    private StepClass ClassOfWrite(Operation operation)
    {
        if (operation.Kind == OperationKind.Put) return StepClass.Set(After(EmptyPrefix, operation.Value!));
        if (!_appendNumbers.TryGetValue(operation.Value!, out int number))
        {
            _appendNumbers.Add(operation.Value!, number = _appends.Count);
            _appends.Add(operation.Value!);
        }

        return StepClass.Compute(number, isRead: false);
    }

    // Finds the appends whose text is not in any value that a get returned. It is enough to search the values that no other continues.
    private bool[] FindUnobservedAppends()
    {
        bool[] isUnobserved = new bool[_appends.Count];
        var longest = Enumerable.Range(0, _values.Length).Where(value => _states[StateOfValue(value)].End == value + 1);
        if (longest.Sum(value => (long)_values[value].Length) * isUnobserved.Length > SearchedLettersMax) return isUnobserved;
        // A match across the separator only makes an append count as observed, which is always safe.
        string all = string.Join('\uFFFF', longest.Select(value => _values[value]));
        for (int i = 0; i < isUnobserved.Length; i++) isUnobserved[i] = !all.Contains(_appends[i], StringComparison.Ordinal);
        return isUnobserved;
    }

    // With appends, a state may lead to all values that begin with it. Without, it meets only the demand for its own text.
    private ArraySegment<int> DemandsAfter(int state)
    {
        var (first, end, length) = _states[state];
        if (HasAppends) return new ArraySegment<int>(_demandOfValue, first, end - first);
        return new ArraySegment<int>(_demandOfValue, first, first < end && _values[first].Length == length ? 1 : 0);
    }

    /// <summary>Returns the state after a text is appended to a beginning.</summary>
    private int After(Prefix prefix, string text)
    {
        int length = prefix.Length + text.Length;
        int first = FindBound(prefix, text, skipsMatches: false);
        if (first == prefix.End || string.CompareOrdinal(_values[first], prefix.Length, text, 0, text.Length) != 0) return OtherText;
        if (_values[first].Length == length) return StateOfValue(first);
        return StateOfPartial(new Prefix(first, FindBound(prefix with { First = first }, text, skipsMatches: true), length));
    }

    /// <summary>Finds the first value of a range whose text after the beginning is not less than the given text.</summary>
    /// <param name="skipsMatches">Whether to go past the values that continue with that text.</param>
    private int FindBound(Prefix prefix, string text, bool skipsMatches)
    {
        int low = prefix.First;
        int high = prefix.End;
        while (low < high)
        {
            int middle = (low + high) / 2;
            int order = string.CompareOrdinal(_values[middle], prefix.Length, text, 0, text.Length);
            if (order > 0 || (order == 0 && !skipsMatches)) high = middle;
            else low = middle + 1;
        }

        return low;
    }

    private int StateOfPartial(Prefix prefix)
    {
        if (_partialStates.TryGetValue(prefix, out int number)) return number;
        _partialStates.Add(prefix, number = _states.Count);
        _states.Add(prefix);
        return number;
    }

    /// <summary>The first <c>Length</c> letters of the values from index <c>First</c> to just before <c>End</c>.</summary>
    private readonly record struct Prefix(int First, int End, int Length);
}
