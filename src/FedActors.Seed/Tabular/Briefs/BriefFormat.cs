namespace FedActors.Seed.Tabular.Briefs;

/// <summary>Writes stages in the protocol's format, <see cref="RunBrief"/>.</summary>
internal static class BriefFormat
{
    public static RunBrief Write(Stage stage) => stage switch
    {
        Stage.Waiting waiting => new(stage.Run, RunStage.Wait) { Detail = waiting.Detail },
        Stage.Training training => WriteTraining(RunStage.Train, training.Options, columns: null),
        Stage.Ended ended => new(stage.Run, RunStage.Ended) { Detail = ended.Detail, Outcome = ended.Outcome },
        Stage.Idle idle => new(stage.Run, RunStage.Ended) { Detail = idle.Detail, IsIdle = true },
        TableStage.Describing describing => new(stage.Run, RunStage.Wait) { IsMasked = describing.IsMasked },
        TableStage.InConflict stuck => new(stage.Run, RunStage.Wait) { Detail = stuck.Conflict, IsRefused = true },
        TableStage.SummingColumns sums =>
            new(stage.Run, RunStage.Sum) { Schema = sums.Draft.Schema, RowsUnit = sums.Draft.RowsUnit },
        TableStage.TrainingOnColumns training => WriteTraining(RunStage.Train, training.Options, training.Columns) with
        {
            Schema = training.Columns.Schema?.Append(training.Added), Added = training.Added,
        },
        TableStage.TrainingFold fold => WriteTraining(RunStage.TrainFold, fold.Options, fold.Columns),
        TableStage.ScoringFolds folds => WriteTraining(RunStage.ScoreFolds, folds.Options, folds.Columns) with
        {
            Sites = folds.Study.Sites, IsMasked = folds.Study.IsMasked,
        },
        TableStage.Computing study =>
            RunBrief.ForStudy(stage.Run, study.Study) with { Evidence = study.Evidence, LeftOut = study.LeftOut },
        TableStage.ComputingInRegion study =>
            new(stage.Run, RunStage.Compute) { Sites = study.Sites, IsMasked = study.IsMasked, Region = study.Region },
        TableStage.Evaluating => new(stage.Run, RunStage.Judge),
        TableStage.AddingScores scores => new(stage.Run, RunStage.AddScores)
        {
            IsOfMetricsOnly = scores.IsOfMetricsOnly, HasFourthPowers = scores.HasFourthPowers,
        },
        TableStage.Relayed relayed => relayed.Brief,
        _ => throw new InvariantBrokenException($"The protocol has no brief for the stage {stage.GetType().Name}."),
    };

    private static RunBrief WriteTraining(RunStage stage, FederationOptions options, AgreedColumns? columns) =>
        new(options.Name, stage)
        {
            Schema = columns is null ? options.Data.Schema : columns.Schema,
            IsUnscaled = columns?.IsUnscaled == true,
            Model = ModelTerms.Of(options.Model),
            Rounds = options.Run.RoundsMax,
            Settings = ChangedSettings.ForRegions(options),
        };
}
