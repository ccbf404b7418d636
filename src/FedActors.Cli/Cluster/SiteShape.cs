namespace FedActors.Cli.Cluster;

/// <summary>
/// Learns the inputs and outputs of a network on a machine without data. If no earlier run has found them, a run without code
/// asks the sites, so that the answer passes their policies, approvals and logs like any other.
/// </summary>
internal static class SiteShape
{
    private const int StemMax = 180;

    /// <exception cref="RunEndedException">The sites have declined, or cannot agree.</exception>
    public static InputShape Of(FederationOptions run, ClusterConnection cluster)
    {
        if (!run.SitesAgreeOnColumns)
        {
            throw new UsageException("with differential privacy the sites do not describe their data, so the network's inputs "
                + $"and outputs are unknown. Set data.schema, or add {InputShape.HowToState}.");
        }

        FederationOptions question = run with
        {
            Description = $"Only agrees on columns and classes, and trains nothing. Run {run.Name} will bring the code.",
            Model = new() { Kind = run.Model.Kind, IsShapeOnly = true },
            Trainer = new(),
        };
        return Known(question, cluster) ?? Ask(question, cluster);
    }

    private static InputShape? Known(FederationOptions question, ClusterConnection cluster)
    {
        // A project can complete the request for data.
        var placed = FederationReader.ReadText(EffectiveConfiguration.Json(cluster.Signer.Sign(question, cluster)), "the run");
        Sha256Digest request = RunDescription.Of(placed).DataDigest();
        using JsonDocument shape =
            cluster.Ask(client => client.ShapeAsync(request, placed.Project, AdminJson.Default.JsonDocument));
        return shape.RootElement.GetPropertyCount() == 0 ? null : shape.Deserialize(AgreementJson.Default.InputShape);
    }

    private static InputShape Ask(FederationOptions question, ClusterConnection cluster)
    {
        string stem = $"shape-of-{ShownText.Shorten(question.Name, StemMax, "")}";
        int earlier = cluster.Ask(client => client.RunsAsync(new RunFilter { Prefix = stem })).Count;
        string name = earlier == 0 ? stem : $"{stem}.{earlier + 1}";
        question = question with { Name = name, Run = question.Run with { RunId = name } };
        Console.Error.WriteLine(Screen.Printable($"Run {name} asks the sites for their inputs and classes. It has no code, and "
            + "later runs reuse its answer."));
        try
        {
            cluster.Start(question, isConcurrent: true);
        }
        catch (ProblemException error) when (error.Problem.Reason == Reasons.TooManyRuns)
        {
            cluster.Start(question);
        }

        ClusterResults.AwaitEnd(cluster, name, "Your code is submitted after this run. You may press Ctrl-C and repeat the "
            + $"command then, or repeat it now with {InputShape.HowToState}.");
        return Known(question, cluster)
            ?? throw new MalformedInputException($"run {name}", $"its answer was not found. Add {InputShape.HowToState}.");
    }
}
