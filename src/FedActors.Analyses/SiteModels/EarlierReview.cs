using FedActors.Analyses.SavedModels.Inference;

namespace FedActors.Analyses.SiteModels;

/// <summary>
/// Adds to a site's result how the new model compares with the one that it has, and which columns have drifted.
/// </summary>
/// <param name="recommended">The new model.</param>
internal sealed class EarlierReview(OwnRows own, ModelRows rows, RowSplit split, TableModel recommended)
{
    private readonly SchemaLabel _label = rows.Model.Schema.Label;

    /// <summary>Takes the first model that predicts the same label. No other one stands in if it cannot read the rows.</summary>
    public AnalysisResult AddTo(AnalysisResult result, IEnumerable<EarlierSiteModel> all, CancellationToken cancellation)
    {
        AnalysisResult? declined = null;
        foreach (EarlierSiteModel earlier in all)
        {
            AnalysisResult begun = Record(result, new(earlier.Run, Rows: 0, ShouldSwitch: null, DriftedColumns: []));
            try
            {
                TableModel model = SavedModel.FromBytes(earlier.File, "its file").Load();
                if (Wording.Key(model.Schema.Label.Name) != Wording.Key(_label.Name))
                {
                    declined ??= Decline(begun, $"that one predicts \"{model.Schema.Label.Name}\", and not \"{_label.Name}\"");
                    continue;
                }

                var before = new ModelRows(model, Derivation.ForModel(own.Source.Offered, model.Schema), own, cancellation);
                RowPast past = earlier.Recall(SharesSplit(model) ? TestRowsOf.SharedSplit : TestRowsOf.OtherSplit);
                var record = ColumnRecord.Read(earlier.ColumnRecord);
                return AddDrift(Compare(NoteColumns(begun, model), before, past), before, record, past);
            }
            catch (MalformedInputException error)
            {
                return Decline(begun, $"that one cannot read the present rows ({error.Message.TrimEnd('.')})");
            }
        }

        return declined ?? result;
    }

    private static EarlierComparison Recall(AnalysisResult result) => result.Assessment!.Earlier!;

    private static AnalysisResult Record(AnalysisResult result, EarlierComparison found) =>
        result with { Assessment = result.Assessment! with { Earlier = found } };

    private static AnalysisResult Warn(AnalysisResult result, string text) =>
        result with { Warnings = [.. result.Warnings ?? [], text] };

    private static AnalysisResult Say(AnalysisResult result, string text) => result with { Method = $"{result.Method} {text}" };

    private static AnalysisResult Decline(AnalysisResult result, string reason) =>
        Say(result, $"The new model cannot be compared with that of run {Recall(result).Run}: {reason}.");

    private AnalysisResult NoteColumns(AnalysisResult result, TableModel earlier)
    {
        static IEnumerable<string> Subtract(TableModel one, TableModel other) =>
            one.Features.Sources.ExceptBy(other.Features.Sources.Select(Wording.Key), Wording.Key);
        string[] changes =
        [
            .. Subtract(recommended, earlier).Select(name => $"{name} is new"),
            .. Subtract(earlier, recommended).Select(name => $"{name} is no longer read"),
        ];
        return changes is []
            ? result
            : Warn(result, $"The columns differ from run {Recall(result).Run}: {string.Join(", ", changes)}.");
    }

    private AnalysisResult Compare(AnalysisResult result, ModelRows before, RowPast past)
    {
        if (SiteModelBuilder.FindObstacle(rows.Model) is not null || SiteModelBuilder.FindObstacle(before.Model) is not null)
        {
            return Decline(
                result, "such a model has no score for a single row. Apply both files to later rows with `fedactors predict`");
        }

        int[] fresh = Array.FindAll(split.Test, row => past.IsUnseen(own.Lines[row]) && double.IsFinite(before.Outcomes[row]));
        if (before.Model.Card.Split == SplitRecord.Refitted)
        {
            // The site's record is that of the tested model. The refit has learnt from every row that the table then had.
            HashSet<int> known =
                [.. own.Lines.Index().Where(row => !past.IsNew(row.Item)).Select(row => split.People[row.Index])];
            fresh = Array.FindAll(fresh, row => !known.Contains(split.People[row]));
        }

        if (before.Target != rows.Target || fresh.Any(row => before.Outcomes[row] != rows.Outcomes[row]))
        {
            return Decline(result, $"the classes or the definition of \"{_label.Name}\" have changed");
        }

        if (CheckFit(before) is RowsFit.Changed or RowsFit.Reversed)
        {
            // The test rows would share any damage, and favour the model that has learnt it.
            return Warn(
                Decline(result, "that one no longer fits this site's rows"),
                $"The label no longer follows the columns as in run {Recall(result).Run}. Check the export before you switch.");
        }

        if (split.CountPeople(fresh) is < JoiningReview.PeopleMin and var people)
        {
            return Decline(result, $"there are {people} {split.People.Unit} that neither was trained on, and "
                + $"{JoiningReview.PeopleMin} are needed. Score both files on later rows with `fedactors predict`");
        }

        PairedScore[] scores = OwnModelComparison.Pair(
            rows.Predict(recommended, fresh), before.Predict(before.Model, fresh), split.NumberPeople(fresh));
        string run = Recall(result).Run;
        var table = new ResultTable(
            $"Beside the model of run {run}, on {fresh.Length} rows that neither was trained on",
            ["Score", "New", "Earlier", "Difference (95 % CI)"], [.. scores.Select(score => score.ListCells())]);
        Dictionary<string, double> statistics = result.Statistics?.ToDictionary() ?? [];
        foreach (PairedScore score in scores)
        {
            (statistics[$"{score.Key}New"], statistics[$"{score.Key}Earlier"]) = (score.First, score.Second);
        }

        result = Record(result, Recall(result) with { Rows = fresh.Length, ShouldSwitch = scores[^1].Sign >= 0 });
        return Say(result with { Tables = [.. result.Tables ?? [], table], Statistics = statistics }, scores[^1].Sign switch
        {
            > 0 => $"Switch to the recommended model: it is clearly better than the model of run {run}.",
            < 0 => $"But keep the model of run {run} if you use it: it is clearly better than the new one.",
            _ => $"You can switch to the recommended model: the model of run {run} is not clearly better or worse.",
        });
    }

    private RowsFit CheckFit(ModelRows before)
    {
        int[] all = [.. Enumerable.Range(0, own.Lines.Length).Where(row => before.Outcomes[row] == rows.Outcomes[row])];
        var both = PairedPredictions.Pair(
            rows.Predict(recommended, all), before.Predict(before.Model, all), split.People.Subset(all));
        return EarlierFit.Check(both, hasSameSites: false);
    }

    private bool SharesSplit(TableModel earlier) =>
        own.Source.Data.Split == SplitKind.Shared && split.Times is null && rows.Model.Card.Privacy is null
        && earlier.Card is { Privacy: null, Split: { } before } && before != SplitRecord.Unknown
        && rows.Model.Card.Split?.Matches(before) == true;

    private AnalysisResult AddDrift(AnalysisResult result, ModelRows before, ColumnRecord? record, RowPast past)
    {
        string run = Recall(result).Run;
        if (record is null)
        {
            return Warn(result, $"Drift cannot be measured, because the site has no record of the rows of run {run}.");
        }

        (int added, (string Column, string Change)[] changes) =
            record.FindDrift(before, split.People, [.. own.Lines.Select(past.IsNew)]);
        changes = Array.FindAll(changes, each => !DataRequest.Names([own.Source.TimeColumn ?? ""], each.Column));
        if (changes is [])
        {
            return Say(result, added == 0 ? "The site has no new rows." : "No column has clearly drifted.");
        }

        result = Record(result, Recall(result) with { DriftedColumns = Array.ConvertAll(changes, each => each.Column) });
        return changes.Aggregate(
            result, (all, each) => Warn(all, $"{each.Column} has drifted since run {run}: {each.Change}."));
    }
}
