namespace Labs.Testing;

/// <summary>A way to draw the main part of a plan. An object serves one trial, and owns its rates and counters.</summary>
/// <remarks>In the dense strategies, faults are the rule, for bugs that need three or more of them at the right moments. Each trial draws
/// its own rates, and leaves some faults out, because one kind of fault can hide what another shows.</remarks>
internal interface IStrategy
{
    void Draw();
}
