using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.Rescoring;

namespace FedActors.Runs.Tabular;

/// <summary>The part of tables and studies in a connection to a cluster.</summary>
internal sealed class TabularClient(ClusterConnection cluster) : IClusterModule
{
    public FederationReader Reader => TabularSettings.Reader;

    public void CheckSubmission(FederationOptions run)
    {
        if (run.Data.Sql.Query is not null)
        {
            throw new MalformedInputException("data.sql.query", SqlSettings.OnlyAtSites);
        }
    }

    public IEnumerable<string> DescribeNeeds(FederationOptions run, int sites) => PermissionNotice.DescribeRun(run, sites);

    public InputShape LearnShape(FederationOptions run, CancellationToken cancellation) =>
        new SiteShape(cluster, cancellation).Learn(run);

    public ClusterResult? AddResult(ClusterResult ended, CancellationToken cancellation) =>
        ended.Status.IsStudy ? ended with { Study = ClusterResults.WaitForStudy(cluster, ended.Run, cancellation) } : null;

    public ModelPlace SaveModel(ClusterRun run, string file, CancellationToken cancellation) =>
        StudyFiles.WriteModel(file, ClusterResults.FetchStudySoFar(run, cancellation));

    public ModelCard CompleteCard(ModelCard known, JsonElement inputs) =>
        ClusterModel.CompleteCard(known, inputs, cluster.Messages.Note);

    public string? TryCompare(OpenSuccessor open, Action<FederationOptions> submit, CancellationToken cancellation)
    {
        FederationOptions successor = Reader.ReadText(open.Settings, $"the settings of run {open.Run}");
        string[] runs = [open.Run, successor.Link!.Predecessor];
        try
        {
            ScoredModel pair = ModelPair.Join(ReadModel(runs[0], cancellation), ReadModel(runs[1], cancellation));
            var blob = TensorFile.Of(QueryBlob.Pack(pair.ToBytes()));
            Sha256Digest digest = blob.Digest();
            cluster.AskPatiently(client => client.KeepAsync(digest, blob, cancellation), cancellation);
            AnalysisSpec analysis = ComparisonMethod.Plan(pair, runs, open.EarlierSites);
            submit(ComparisonRun.Create(successor, open.Comparison, open.Sites, pair, analysis, digest));
            return null;
        }
        catch (Exception error) when (error is AnalysisException or MalformedInputException)
        {
            return error.Message;
        }
        catch (ProblemException error) when (Reply.Classify(error) is not ReplyKind.Retryable)
        {
            return error.Problem.Detail;
        }
    }

    /// <summary>A refitted model has no test rows, so the model from before its refit stands for it.</summary>
    private SavedModel ReadModel(string run, CancellationToken cancellation)
    {
        (var trained, string source) = (new ClusterRun(cluster, run), $"the model of run {run}");
        var saved = SavedModel.FromBytes(trained.ReadModel(cancellation), source);
        if (saved.Card.Split != SplitRecord.Refitted)
        {
            return saved;
        }

        StudyResult tested = ClusterResults.FetchStudySoFar(trained, cancellation).Result.UndoRefit();
        return SavedModel.FromBytes(StudyModels.Find(tested)!.ToBytes(), source);
    }
}
