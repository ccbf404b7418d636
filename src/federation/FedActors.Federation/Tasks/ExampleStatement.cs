namespace FedActors.Federation.Tasks;

/// <summary>The statement in the file of a model that was trained with <c>training.example-privacy</c>.</summary>
internal static class ExampleStatement
{
    /// <summary>It names no epsilon, because only a site knows all its rows and the tasks that it has trained.</summary>
    /// <returns>Null for training without example-level privacy.</returns>
    public static string? Describe(LocalTraining local)
    {
        if (local.ExamplePrivacy is not { } privacy)
        {
            return null;
        }

        string mechanism = privacy.Mechanism == ExampleMechanism.Ftrl ? "DP-FTRL" : "DP-SGD";
        return $"Each site trained with {mechanism}, at noise multiplier {privacy.NoiseMultiplier} "
            + $"and clip norm {privacy.ClipNorm}. "
            + "On a cluster, this gives differential privacy to one training row, and less to a person with several. Epsilon "
            + "depends on a site's rows and rounds, and `fedactors site budget` shows it there. The noise does not cover the "
            + "schema, the numbers of rows, or the model that the run started from.";
    }
}
