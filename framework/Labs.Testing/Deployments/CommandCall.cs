namespace Labs.Testing;

/// <summary>A command that the user has typed at the prompt of <c>labs run</c>, for the lab's client to carry out.</summary>
/// <remarks>It is either one of the lab's own commands (<see cref="ServiceCommand"/>), or one of the three membership commands below, which
/// a lab must support if it lists <see cref="FaultKind.Members"/>.</remarks>
/// <param name="Arguments">The arguments as typed. Their number has already been checked against the command's usage.</param>
/// <param name="Server">The number of the server that the user has chosen; null if the client should choose.</param>
public sealed record CommandCall(string Name, IReadOnlyList<string> Arguments, int? Server)
{
    /// <summary>The name of the call that adds <see cref="Server"/> to the group's members.</summary>
    public const string Add = "add";

    /// <summary>The name of the call that removes <see cref="Server"/> from the members.</summary>
    public const string Remove = "remove";

    /// <summary>The name of the call that makes <see cref="Server"/> the leader.</summary>
    public const string Transfer = "transfer";
}
