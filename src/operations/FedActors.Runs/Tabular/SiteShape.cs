namespace FedActors.Runs.Tabular;

/// <summary>
/// Learns the inputs and outputs of a network on a machine without data. If no earlier run has found them, a run without code
/// asks the sites, so that the answer passes their policies, approvals and logs like any other.
/// </summary>
internal sealed class SiteShape(ClusterConnection cluster, CancellationToken cancellation)
{
    /// <exception cref="RunEndedException">The sites have declined, or cannot agree.</exception>
    public InputShape Learn(FederationOptions run)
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
        var placed = run.Reader.ReadText(EffectiveConfiguration.Json(cluster.Signer.Sign(question, cluster)), "the run");
        return FindKnown(placed) ?? AskSites(question, placed);
    }

    private InputShape? FindKnown(FederationOptions placed)
    {
        Sha256Digest request = RunDescription.Of(placed).DataDigest();
        using JsonDocument shape =
            cluster.Ask(client => client.ShapeAsync(request, placed.Project, AdminJson.Default.JsonDocument));
        return shape.RootElement.GetPropertyCount() == 0 ? null : shape.Deserialize(AgreementJson.Default.InputShape);
    }

    private InputShape AskSites(FederationOptions question, FederationOptions placed)
    {
        // The name follows from the question, so that a repeated command finds the run that is already waiting.
        string asked = $"{RunDescription.Of(placed).DataDigest()} {placed.Project} {cluster.Identity.Name} "
            + $"{placed.Run.FirstMembers} {string.Join(' ', placed.Run.Sites)}";
        string stem = $"shape-{Sha256Digest.Of(Encoding.UTF8.GetBytes(asked)).Short}";
        IReadOnlyList<RunRow> earlier = cluster.Ask(client => client.RunsAsync(new RunFilter { Prefix = stem }, cancellation));
        string? waiting = earlier.FirstOrDefault(run => run.Outcome is null)?.RunId;
        string unused = earlier.Count == 0 ? stem : $"{stem}.{earlier.Count + 1}";
        string name = waiting ?? unused;
        cluster.Messages.ReportStatus(
            $"Run {name} asks the sites for their inputs and classes. It has no code, and later runs reuse its answer.");
        if (waiting is null)
        {
            Submit(question with { Name = name, Run = question.Run with { RunId = name } });
        }

        string advice = "Your code is submitted after this run. You may press Ctrl-C and repeat the command then, or repeat it "
            + $"now with {InputShape.HowToState}.";
        new ClusterRun(cluster, name).WaitForEnd(onRound: null, advice, cancellation).RequireResult();
        return FindKnown(placed)
            ?? throw new MalformedInputException($"run {name}", $"its answer was not found. Add {InputShape.HowToState}.");
    }

    private void Submit(FederationOptions question)
    {
        try
        {
            new ClusterRunner(cluster) { IsConcurrent = true }.Submit(question, cancellation);
        }
        catch (ProblemException error) when (error.Problem.Reason == Reasons.TooManyRuns)
        {
            new ClusterRunner(cluster).Submit(question, cancellation);
        }
    }
}
