using FedActors.Learning.Models;

namespace FedActors.Sites.Delivery;

/// <summary>
/// Compares a run's network with a site's own when someone asks. It needs no running node, and reads the examples again. See
/// decision 108.
/// </summary>
internal static class RequestedComparison
{
    private const string Remedy = $"With {NetworkComparisons.Setting} = true, the node compares at the end of each later run";

    /// <summary>Records at the run's end what <see cref="Complete"/> needs.</summary>
    /// <returns>The site's result until then.</returns>
    public static AnalysisResult Offer(ModelFolder folder, NodeTask task, TrainingTask last)
    {
        FederationOptions options = task.Inputs!.Options;
        ulong examples = NetworkComparisons.Find(task.Inputs)!.HashExamples(task.Part);
        try
        {
            folder.SaveComparisonTerms(new(ModelTerms.Of(options.Model), task.Part, last.RunSeed, examples)
            {
                Site = options.Site?.Name, Schema = options.Data.AgreedSchema, ClassWeights = last.Local.ClassWeights,
            });
            return TestComparison.Offer(folder.Record.Run);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return TestComparison.None($"the site's folder of models cannot be used: {error.Message.TrimEnd('.')}");
        }
    }

    /// <summary>Trains the site's own network on the calling thread, and stores the comparison.</summary>
    /// <param name="announce">Called before the examples are read.</param>
    /// <exception cref="MalformedInputException">The site lacks the run's model or examples. The offer then stays.</exception>
    public static void Complete(SiteRecords site, string run, Action announce)
    {
        if (site.Models.FindLatest(run) is not [var folder] || folder.FindComparisonTerms() is not { } terms
            || !File.Exists(folder.GlobalFile))
        {
            throw new MalformedInputException($"run {run}", "the site does not have the final model.");
        }

        announce();
        NodeOptions node = site.ReadNode();
        NodeOptions options = node.WithDataSet(folder.Record.Data?.Set)
            ?? throw new MalformedInputException("node.data-sets", "the node no longer offers the run's data set.");
        bool readsTable = options.Federation.Data.IsTable && RunData.FollowsSchema(options);
        using SiteRows? rows = readsTable && folder.Record.RestoreRequest() is { } request
            ? RunData.OpenTable(options.Federation.Data, request, terms.Schema?.Label)
            : null;
        DataRequest? asked = RunData.DependsOnRun(node, hasTrainer: false) ? folder.Record.Data : null;
        NodeTask task = CreateTask(options, rows?.Data ?? SiteRun.ApplySplit(options.Federation.Data, asked), terms);

        // Other test examples may have trained the global model.
        if (NetworkComparisons.Find(task.Inputs) is not { } networks || networks.HashExamples(task.Part) != terms.Examples)
        {
            throw new MalformedInputException(
                $"run {run}", $"the site's examples or settings differ from those of the run. Restore them. {Remedy}.");
        }

        ModelVector global = new WeightsFile(folder.GlobalFile).Read(task.Shape);
        DeferredComparison compare = networks.Of(task.Part, LocalRound.Plain, global, terms.Seed, terms.ClassWeights);
        new SiteResults(site.State).Keep(run, compare(share: 1, CancellationToken.None));
    }

    private static NodeTask CreateTask(NodeOptions options, DataOptions data, ComparisonTerms terms)
    {
        FederationOptions federation = options.Federation with
        {
            Data = data with { AgreedSchema = terms.Schema }, Model = terms.Model.Over(options.Federation.Model),
        };
        if (federation.Model.IsKnownToSites)
        {
            throw new MalformedInputException("model.kind", $"the run's model is {SettingType.Kebab(terms.Model.Kind)}.");
        }

        var task = NodeTask.Create(options with { Federation = federation, SiteName = terms.Site }, new ClientId(terms.Part));

        // The comparison starts its own trainer.
        task.Processes?.Dispose();
        return task;
    }
}
