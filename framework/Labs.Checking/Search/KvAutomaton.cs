namespace Labs.Checking.Search;

/// <summary>The states of a key with appends: one for each beginning of a value that a get returned, and one for all other
/// texts.</summary>
/// <remarks>No get can distinguish the other texts, whatever is appended to them. Texts are never concatenated: the values are sorted, so
/// those with the same beginning are neighbours, and a state is a range of values and a length.</remarks>
internal sealed class KvAutomaton : Automaton
{
    private const int Elsewhere = 0;
    private const int SourcesMax = 1_000_000;
    private const long LettersMax = 4_000_000;

    private readonly string[] _values;
    private readonly List<Prefix> _states;
    private readonly Dictionary<Prefix, int> _numbers = [];
    private readonly List<string> _appends = [];
    private readonly Dictionary<string, int> _appendNumbers = [];
    private readonly bool[] _isJunk;
    private readonly int[] _wanted;
    private readonly int[] _demandOfValue;

    public KvAutomaton(IReadOnlyList<Operation> operations)
    {
        int[] gets = [.. Enumerable.Range(0, operations.Count).Where(i => operations[i].IsRead)];
        string[] values = Array.ConvertAll(gets, i => operations[i].Value!);
        Sort(values, gets);
        var distinct = new List<string>();
        ClassOf = new int[operations.Count];
        for (int i = 0; i < gets.Length; i++)
        {
            if (i == 0 || values[i] != values[i - 1]) distinct.Add(values[i]);
            ClassOf[gets[i]] = distinct.Count - 1;
        }

        _values = [.. distinct];
        _states = [default, .. Exact(_values)];
        Initial = After(All, "");
        Bottom = Elsewhere;
        for (int value = 0; value < _values.Length; value++) Number(StepClass.Read(StateOf(value)));
        for (int i = 0; i < operations.Count; i++)
        {
            if (!operations[i].IsRead) ClassOf[i] = Number(Write(operations[i]));
        }

        _isJunk = JunkAppends();
        // The shortest values come first, because with only appends, a legal history reaches the longer ones through them.
        _wanted = [.. Enumerable.Range(0, _values.Length)];
        Array.Sort(Array.ConvertAll(_values, value => value.Length), _wanted);
        _demandOfValue = new int[_values.Length];
        for (int demand = 0; demand < _wanted.Length; demand++) _demandOfValue[_wanted[demand]] = demand;
        // Every step counts sources. If there are too many, looking ahead takes longer than it saves.
        long sources = Classes.Where(step => step.Rule == StepRule.Always).Sum(step => (long)DemandsAfter(step.Next).Count);
        Demands = sources <= SourcesMax ? _wanted.Length : 0;
    }

    private bool HasAppends => _appends.Count > 0;

    private Prefix All => new(0, _values.Length, 0);

    /// <inheritdoc/>
    public override bool IsJunk(int kind) =>
        Classes[kind].Rule == StepRule.Computed ? _isJunk[Classes[kind].Detail] : base.IsJunk(kind);

    /// <inheritdoc/>
    public override bool CanLeadTo(int state, int demand)
    {
        var (first, end, length) = _states[state];
        int wanted = _wanted[demand];
        return wanted >= first && wanted < end && (HasAppends || _values[wanted].Length == length);
    }

    /// <inheritdoc/>
    protected override int Demand(int kind) => Classes[kind].IsRead ? _demandOfValue[kind] : -1;

    /// <inheritdoc/>
    protected override ArraySegment<int> Sources(int kind) =>
        Classes[kind].Rule == StepRule.Always ? DemandsAfter(Classes[kind].Next) : [];

    /// <inheritdoc/>
    protected override int Compute(int state, int detail) => state == Elsewhere ? Elsewhere : After(_states[state], _appends[detail]);

    private static int StateOf(int value) => value + 1;

    // Long values usually come from appends, so each is the beginning of the next one, and sorting by length is enough. The values and
    // their gets are sorted in the same way.
    private static void Sort(string[] values, int[] gets)
    {
        int[] lengths = Array.ConvertAll(values, value => value.Length);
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
    private static Prefix[] Exact(string[] sorted)
    {
        var exact = new Prefix[sorted.Length];
        var open = new Stack<int>();
        for (int i = 0; i <= sorted.Length; i++)
        {
            while (open.TryPeek(out int first) && (i == sorted.Length || !sorted[i].StartsWith(sorted[first], StringComparison.Ordinal)))
                exact[first] = new Prefix(open.Pop(), i, sorted[first].Length);
            open.Push(i);
        }

        return exact;
    }

    private StepClass Write(Operation operation)
    {
        if (operation.Kind == OperationKind.Put) return StepClass.Set(After(All, operation.Value!));
        if (!_appendNumbers.TryGetValue(operation.Value!, out int number))
        {
            _appendNumbers.Add(operation.Value!, number = _appends.Count);
            _appends.Add(operation.Value!);
        }

        return StepClass.Compute(number, isRead: false);
    }

    // Finds the appends whose text is not in any value that a get returned.
    private bool[] JunkAppends()
    {
        bool[] isJunk = new bool[_appends.Count];
        var longest = Enumerable.Range(0, _values.Length).Where(value => _states[StateOf(value)].End == value + 1);
        if (longest.Sum(value => (long)_values[value].Length) * isJunk.Length > LettersMax) return isJunk;
        string all = string.Join('\uFFFF', longest.Select(value => _values[value]));
        for (int i = 0; i < isJunk.Length; i++) isJunk[i] = !all.Contains(_appends[i], StringComparison.Ordinal);
        return isJunk;
    }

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
        int first = Search(prefix, text, atLeast: 0);
        if (first == prefix.End || string.CompareOrdinal(_values[first], prefix.Length, text, 0, text.Length) != 0) return Elsewhere;
        if (_values[first].Length == length) return StateOf(first);
        return State(new Prefix(first, Search(prefix with { First = first }, text, atLeast: 1), length));
    }

    /// <summary>Finds the first value of a range whose text after the beginning is at least the given text, or is greater if
    /// <paramref name="atLeast"/> is 1.</summary>
    private int Search(Prefix prefix, string text, int atLeast)
    {
        int low = prefix.First;
        int high = prefix.End;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (Math.Sign(string.CompareOrdinal(_values[middle], prefix.Length, text, 0, text.Length)) >= atLeast) high = middle;
            else low = middle + 1;
        }

        return low;
    }

    private int State(Prefix prefix)
    {
        if (_numbers.TryGetValue(prefix, out int number)) return number;
        _numbers.Add(prefix, number = _states.Count);
        _states.Add(prefix);
        return number;
    }

    private readonly record struct Prefix(int First, int End, int Length);
}
