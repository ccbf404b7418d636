using FedActors.Learning.Models;

namespace FedActors.Seed.Tabular.Results;

/// <summary>Adds the sites' columns, their checks and cross-validation to the operations of a network.</summary>
internal sealed class TableTrainingOperations : TableOperations, IRunOperations
{
    private readonly NetworkOperations _network = new();

    public override bool Handles(FederationOptions run) => run is TrainingOptions;

    public AdmittedRun Admit(SeedView view, FederationOptions run) =>
        AddWarnings(view, run, new ChangeForecast(view.Catalog.Store, view.Sites), analysed: []);

    public FederationOptions ChangeSites(SeedView view, RunRestart restart)
    {
        FederationOptions run = _network.ChangeSites(view, restart);
        return new RestartWith(view.Catalog, new(view.Catalog.Store, view.Sites)).WidenTraining(run, restart.Order.With!);
    }

    public RunReport? FindReport(SeedView view, FederationOptions run) => TrainingReport.Find(
        view, run, summary => summary with { Validation = new StudyResults(view).Find(run.Name)?.Result.Analyses[0].Validation });

    public (OutgoingModel? File, Problem? Problem) FindModelFile(SeedView view, ModelOrder request)
    {
        ModelCard Describe(ModelCard known)
        {
            using JsonDocument? columns = new ColumnResults(view.Catalog).FindSchema(request.Run);
            return columns is null ? known : ClusterModel.CompleteCard(known, columns.RootElement);
        }

        // A site fetches the final model before its scores can raise a question.
        if (request is { Round: null, IsFinal: false } && view.Results.Centres(request.Run)?.Summary?.Question is { } question)
        {
            return OutgoingModel.Refuse(410, Reasons.RunEnded, $"Run {request.Run} has an open question: {question}");
        }

        return TrainedModelFile.Find(view, request, Describe);
    }
}
