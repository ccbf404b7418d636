using System.Text.RegularExpressions;

namespace FedActors.Computations.Scoring;

/// <summary>
/// The sub-runs that cross-validate a trained model on a cluster: one per fold for training, and one that scores all folds.
/// Their names end in a hash of the settings and schema, so that stored folds are reused only for the same model.
/// </summary>
internal static partial class ValidationRuns
{
    /// <summary>Creates the sub-run that trains with one fold held out.</summary>
    /// <param name="main">The main run, with the schema that its sites agreed on.</param>
    /// <param name="fold">The zero-based index of the held-out fold.</param>
    public static FederationOptions Fold(FederationOptions main, int fold) => Named(main, $"fold-{fold + 1}");

    public static FederationOptions Scores(FederationOptions main) => Named(main, "held-out");

    /// <summary>
    /// Parses the name of a sub-run into its main run, zero-based fold and hash. Returns null for any other run.
    /// </summary>
    public static (string Run, int? Fold, string Tag)? Of(string name) =>
        SubRun().Match(name) is not { Success: true, Groups: var parts } ? null
        : (parts[1].Value, parts[2].Success
            ? int.Parse(parts[2].ValueSpan, CultureInfo.InvariantCulture) - 1 : null, parts[3].Value);

    private static FederationOptions Named(FederationOptions main, string step)
    {
        string schema = main.Data.SchemaInForce is { } agreed ? SchemaJson.Write(agreed) : "";
        string tag = $"{Sha256Digest.Of(Encoding.UTF8.GetBytes($"{main.Configuration} {main.Run.RoundsMax} {schema}"))}"[..8];
        string name = $"{main.Name}.{step}-{tag}";

        // Clear StartedBy, because otherwise the sub-run would be queued like a run that an operator started.
        RunOptions rounds = main.Run with { RunId = name, StartedBy = null, ShiftMin = null };
        return main with { Name = name, Validation = null, Run = rounds };
    }

    [GeneratedRegex("^(.+)\\.(?:fold-([1-9][0-9]?)|held-out)-([0-9a-f]{8})$")]
    private static partial Regex SubRun();
}
