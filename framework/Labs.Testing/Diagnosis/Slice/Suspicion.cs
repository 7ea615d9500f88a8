namespace Labs.Testing;

/// <summary>How suspicious an earlier change of a value is, given that the failing code relied on that value.</summary>
/// <remarks>The order matters: changes are sorted by this enum to choose those that a failure report shows, so the strongest suspicion
/// comes first. <see cref="SuspicionRule"/> assigns the members.</remarks>
internal enum Suspicion
{
    /// <summary>A late or duplicate message set the value back: a number decreased, or a value or an item disappeared.</summary>
    UndoneByOldMessage,

    /// <summary>A restart has lost the value.</summary>
    LostInRestart,

    /// <summary>The value went back for another reason, although the node's term or view stayed the same.</summary>
    Undone,

    /// <summary>A late or duplicate message changed the value in any other way, including a deliberate reset.</summary>
    OldMessage,

    /// <summary>Nothing is unusual about the change.</summary>
    None,
}
