namespace Labs.Testing;

/// <summary>A command that a lab adds to the prompt of <c>labs run</c>.</summary>
/// <param name="Usage">The name and the parameters, such as <c>put KEY VALUE</c>; optional ones are in square brackets.</param>
/// <param name="Help">A few words that say what it does, such as <c>sets a key's value</c>.</param>
/// <param name="EndsWithText">Whether the last argument takes the rest of the line, so that it can contain spaces.</param>
public sealed record ServiceCommand(string Usage, string Help, bool EndsWithText = false);
