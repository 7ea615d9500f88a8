namespace Labs.Testing;

/// <summary>How a command at the prompt of <c>labs run</c> has ended.</summary>
public enum CommandOutcome
{
    /// <summary>The service has carried out the command.</summary>
    Done,

    /// <summary>The service has declined the command, or has not confirmed it in time. An unconfirmed command may still take
    /// effect.</summary>
    NotDone,

    /// <summary>The user has made a mistake, such as a wrong argument. A script that contains the command fails.</summary>
    Invalid,
}
