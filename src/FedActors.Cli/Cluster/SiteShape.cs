namespace FedActors.Cli.Cluster;

/// <summary>
/// Learns the inputs and outputs of a network on a machine without data. If no earlier run has found them, a run without code
/// asks the sites, so that the answer passes their policies, approvals and logs like any other.
/// </summary>
internal static class SiteShape
{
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

        // A project can complete the request for data.
        var placed = FederationReader.ReadText(EffectiveConfiguration.Json(cluster.Signer.Sign(question, cluster)), "the run");
        return Known(placed, cluster) ?? Ask(question, placed, cluster);
    }

    private static InputShape? Known(FederationOptions placed, ClusterConnection cluster)
    {
        Sha256Digest request = RunDescription.Of(placed).DataDigest();
        using JsonDocument shape =
            cluster.Ask(client => client.ShapeAsync(request, placed.Project, AdminJson.Default.JsonDocument));
        return shape.RootElement.GetPropertyCount() == 0 ? null : shape.Deserialize(AgreementJson.Default.InputShape);
    }

    private static InputShape Ask(FederationOptions question, FederationOptions placed, ClusterConnection cluster)
    {
        // The name follows from the question, so that a repeated command finds the run that is already waiting.
        string asked = $"{RunDescription.Of(placed).DataDigest()} {placed.Project} {cluster.Identity.Name} "
            + $"{placed.Run.MembersMin} {string.Join(' ', placed.Run.Sites)}";
        string stem = $"shape-{Sha256Digest.Of(Encoding.UTF8.GetBytes(asked)).Short}";
        IReadOnlyList<RunRow> earlier = cluster.Ask(client => client.RunsAsync(new RunFilter { Prefix = stem }));
        string? waiting = earlier.FirstOrDefault(run => run.Outcome is null)?.RunId;
        string name = waiting ?? (earlier.Count == 0 ? stem : $"{stem}.{earlier.Count + 1}");
        Console.Error.WriteLine(Screen.Printable($"Run {name} asks the sites for their inputs and classes. It has no code, and "
            + "later runs reuse its answer."));
        if (waiting is null)
        {
            Submit(question with { Name = name, Run = question.Run with { RunId = name } }, cluster);
        }

        ClusterResults.AwaitEnd(cluster, name, "Your code is submitted after this run. You may press Ctrl-C and repeat the "
            + $"command then, or repeat it now with {InputShape.HowToState}.");
        return Known(placed, cluster)
            ?? throw new MalformedInputException($"run {name}", $"its answer was not found. Add {InputShape.HowToState}.");
    }

    private static void Submit(FederationOptions question, ClusterConnection cluster)
    {
        try
        {
            cluster.Start(question, isConcurrent: true);
        }
        catch (ProblemException error) when (error.Problem.Reason == Reasons.TooManyRuns)
        {
            cluster.Start(question);
        }
    }
}
