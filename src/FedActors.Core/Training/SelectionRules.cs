namespace FedActors.Core.Selection;

/// <summary>Checks that the selection method is compatible with the other settings of a training run.</summary>
internal static class SelectionRules
{
    /// <summary>
    /// If the run cannot use this selection method, returns the name of the setting to change and an error message; otherwise
    /// returns null.
    /// </summary>
    public static (string Setting, string Flaw)? ValidateFor(this SelectionOptions selection, RunOptions run) =>
        RunRules.AddSelection(new(), run with { Selection = selection }).Conflicts.FirstOrDefault() is { } conflict
            ? (conflict.Setting, conflict.Problem) : null;
}
