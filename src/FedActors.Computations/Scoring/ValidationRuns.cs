using System.Text.RegularExpressions;

namespace FedActors.Computations.Scoring;

/// <summary>
/// The sub-runs that cross-validate a trained model on a cluster: one trains each fold, and one scores them all. Their names end
/// in a tag of the settings and the schema, so that stored folds are reused only for the model that they belong to.
/// </summary>
internal static partial class ValidationRuns
{
    /// <summary>The run without a fold.</summary>
    /// <param name="main">The run, with the schema that its sites have agreed on.</param>
    /// <param name="fold">From 0.</param>
    public static FederationOptions Fold(FederationOptions main, int fold) => Named(main, $"fold-{fold + 1}");

    public static FederationOptions Scores(FederationOptions main) => Named(main, "held-out");

    /// <summary>Whose sub-run has that name, and which fold it trains, from 0; null if it is a run like others.</summary>
    public static (string Run, int? Fold, string Tag)? Of(string name) =>
        SubRun().Match(name) is not { Success: true, Groups: var parts } ? null
        : (parts[1].Value, parts[2].Success ? int.Parse(parts[2].ValueSpan, provider: null) - 1 : null, parts[3].Value);

    private static FederationOptions Named(FederationOptions main, string step)
    {
        string schema = main.Data.SchemaInForce is { } agreed ? SchemaJson.Write(agreed) : "";
        string tag = $"{Sha256Digest.Of(Encoding.UTF8.GetBytes($"{main.Configuration} {main.Run.RoundsMax} {schema}"))}"[..8];
        string name = $"{main.Name}.{step}-{tag}";

        // A run that an operator has started would be queued.
        return main with { Name = name, Validation = null, Run = main.Run with { RunId = name, StartedBy = null } };
    }

    [GeneratedRegex("^(.+)\\.(?:fold-([1-9][0-9]?)|held-out)-([0-9a-f]{8})$")]
    private static partial Regex SubRun();
}
