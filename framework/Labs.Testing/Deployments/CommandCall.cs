namespace Labs.Testing;

/// <summary>A call of a <see cref="ServiceCommand"/>, or a change of the group.</summary>
/// <param name="Arguments">The arguments, as many as the command's usage allows.</param>
/// <param name="Server">The number of the server that the user has chosen; null if the client should choose.</param>
public sealed record CommandCall(string Name, IReadOnlyList<string> Arguments, int? Server)
{
    /// <summary>The name of the call that makes <see cref="Server"/> a member, for <see cref="FaultKind.Members"/>.</summary>
    public const string Add = "add";

    /// <summary>The name of the call that removes <see cref="Server"/> from the members.</summary>
    public const string Remove = "remove";

    /// <summary>The name of the call that makes <see cref="Server"/> the leader.</summary>
    public const string Transfer = "transfer";
}
